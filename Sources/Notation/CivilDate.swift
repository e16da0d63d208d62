/// A date in the Gregorian calendar, from year 1 on, computed without a calendar library.
///
/// The calculation uses 400-year eras and years that begin in March, so that the leap day is the last day of its year.
package struct CivilDate: Equatable, Sendable {
    package let year, month, day: Int64

    private static let daysPerEra: Int64 = 146_097
    /// Counted from March 1 of year 0.
    private static let daysUntil1970: Int64 = 719_468

    /// A day past the end of its month rolls over into the next month.
    package init(year: Int64, month: Int64, day: Int64) {
        self.year = year
        self.month = month
        self.day = day
    }

    package init(daysSince1970 days: Int64) {
        let (era, dayOfEra) = (days + Self.daysUntil1970).quotientAndRemainder(dividingBy: Self.daysPerEra)
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthFromMarch = (5 * dayOfYear + 2) / 153
        day = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
        month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
        year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    }

    package var daysSince1970: Int64 {
        let years = month > 2 ? year : year - 1
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        return years * 365 + years / 4 - years / 100 + years / 400 + dayOfYear - Self.daysUntil1970
    }
}
