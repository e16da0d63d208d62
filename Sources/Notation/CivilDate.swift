/// A date in the Gregorian calendar, from year 1 on, computed without a calendar library.
///
/// The calculation uses 400-year eras and years that begin in March, so that the leap day is the last day of its year.
/// These are Howard Hinnant's algorithms `civil_from_days` and `days_from_civil`.
package struct CivilDate: Equatable, Sendable {
    package let year: Int64
    package let month: Int64
    package let day: Int64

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
        // Without its leap days, an era has 365 days in each year. The divisors stand for 4, 100 and 400 years.
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthFromMarch = (5 * dayOfYear + 2) / 153
        day = dayOfYear - Self.daysBefore(monthFromMarch: monthFromMarch) + 1
        month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
        year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    }

    package var daysSince1970: Int64 {
        let yearFromMarch: Int64 = month > 2 ? year : year - 1
        let monthFromMarch: Int64 = month > 2 ? month - 3 : month + 9
        let dayOfYear: Int64 = Self.daysBefore(monthFromMarch: monthFromMarch) + day - 1
        let leapDays: Int64 = yearFromMarch / 4 - yearFromMarch / 100 + yearFromMarch / 400
        return yearFromMarch * 365 + leapDays + dayOfYear - Self.daysUntil1970
    }

    /// From March on, the lengths of the months repeat every five months, which have 153 days. March is month 0.
    private static func daysBefore(monthFromMarch: Int64) -> Int64 { (153 * monthFromMarch + 2) / 5 }
}
