/// A body without fields.
package struct NoFields: Fields {
    package init() {}
}
