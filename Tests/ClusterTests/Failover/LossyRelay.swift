/// A TCP relay that passes every request to a member, and loses the response to each request that is longer than a probe.
///
/// It cannot read TLS records, but can count them. A client sends its handshake and then its request in one write each,
/// so the last record of the client is its request.
enum LossyRelay {
    /// The arguments are the host, the port to listen on, and the member's port.
    static let script = """
        import asyncio, sys
        host, front, back = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
        APPLICATION_DATA = 23
        # Certificate, CertificateVerify and Finished come before the request.
        REQUEST_RECORD = 4
        PROBE_BYTES_MAX = 170

        async def serve(reader, writer):
            far_reader, far_writer = await asyncio.open_connection(host, back)
            is_lossy = False

            async def requests():
                nonlocal is_lossy
                count = 0
                while True:
                    head = await reader.readexactly(5)
                    record = await reader.readexactly(int.from_bytes(head[3:], "big"))
                    count += head[0] == APPLICATION_DATA
                    is_lossy |= count == REQUEST_RECORD and len(record) > PROBE_BYTES_MAX
                    far_writer.write(head + record)

            async def responses():
                while data := await far_reader.read(65536):
                    if not is_lossy:
                        writer.write(data)
                    elif len(data) > 200:
                        print("lost a response", flush=True)
                        return

            tasks = [asyncio.create_task(requests()), asyncio.create_task(responses())]
            done, pending = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for task in done:
                task.exception()
            for task in pending:
                task.cancel()
            writer.close()
            far_writer.close()

        async def main():
            server = await asyncio.start_server(serve, host, front)
            print("listening", flush=True)
            await server.serve_forever()

        asyncio.run(main())
        """
}
