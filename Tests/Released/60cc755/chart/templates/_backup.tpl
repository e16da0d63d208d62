{{/*
The backup job's scripts for a pinned image. Before 0.6.0, the binary cannot manage a backup directory, so these scripts name and delete the files.
A custom tag or a digest does not reveal the version, so they check the binary's help.
*/}}

{{/* The script's arguments are those for a binary that manages the directory. */}}
{{- define "credence.pinnedBackup" -}}
help=$(credence snapshot save --help)
case "$help" in *--prefix*) exec credence "$@" ;; esac

prefix={{ include "credence.name" . }}-backup
cd /backups
# Delete the oldest backups and their exports until two more fit. The last backup of each day stays.
newest_first() { find . -maxdepth 1 -type f -name "$prefix-*.$1" -printf '%T@ %s %TY%Tj %f\n' | sort -rn; }
needed=$({ newest_first snapshot | sed -n 1p; newest_first audit | sed -n 1p; } | awk '{ sum += $2 } END { printf "%.0f", 2 * sum }')
for file in $(newest_first snapshot | awk 'seen[$3]++' | sort -n | cut -d ' ' -f 4); do
  [ "$(df --block-size=1 --output=avail . | tail -n 1)" -lt "$needed" ] || break
  rm -fv "$file" "${file%.snapshot}.audit"
done
credence snapshot save "/backups/$POD.snapshot" --ca=/etc/credence/backup/ca.crt
# This runs only if the backup succeeded, so the newest good backup is never deleted.
find . -maxdepth 1 -type f '(' -name "$prefix-*.snapshot*" -o -name "$prefix-*.audit*" ')' -mmin +{{ mul (int .Values.backup.keepDays) 1440 }} -delete
{{- end }}

{{/* Replaces the shell function export_log if the binary is too old for it. */}}
{{- define "credence.pinnedExport" -}}
help=$(credence audit export --help)
case "$help" in
*--prefix*) ;;
*)
  file=/backups/$POD.audit
  trap 'rm -f "$file.part"' EXIT
  export_log() {
    credence audit export "$file.part" --ca=/etc/credence/backup/ca.crt || return
    mv "$file.part" "$file" || return
    # Each export has the whole audit log, so it is kept for only a day. A newer binary's exports, which are named after
    # their time, are incremental and stay as long as the backups.
    find /backups -maxdepth 1 -type f -name "$prefix-*.audit" ! -name '*T*Z*' -mmin +1440 -delete
  }
esac
{{- end }}
