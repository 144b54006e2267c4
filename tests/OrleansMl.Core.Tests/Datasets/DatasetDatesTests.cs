using CsCheck;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tests.Datasets;

public sealed class DatasetDatesTests
{
    [Theory]
    [InlineData("2024-01-15", "2024-01-15")]
    [InlineData("2024-01-15T00:00:00", "2024-01-15")]
    [InlineData("2024-01-15 09:07", "2024-01-15 09:07:00")]
    [InlineData("2024-01-15T09:07:00.5Z", "2024-01-15 09:07:00.5")]
    [InlineData("2024-01-15T01:07:00+02:00", "2024-01-14 23:07:00")]
    [InlineData("0001-01-01", "0001-01-01")]
    public void A_date_is_shown_without_a_time_at_midnight_and_with_its_UTC_time_otherwise(
        string text,
        string shown
    )
    {
        Assert.True(DatasetDates.TryParse(text, out var microseconds));
        Assert.Equal(shown, DatasetDates.Format(microseconds));
    }

    [Fact]
    public void Every_date_that_a_column_can_hold_round_trips_through_text() =>
        Gen.Long[DatasetDates.Earliest, DatasetDates.Latest]
            .Seeded()
            .Sample(date =>
                DatasetDates.TryParse(DatasetDates.Format(date), out var read) && read == date
            );

    [Theory]
    [InlineData("15.01.2024")]
    [InlineData("2024-13-01")]
    [InlineData("2024")]
    [InlineData("")]
    public void Text_that_is_not_an_ISO_date_is_not_parsed(string text) =>
        Assert.False(DatasetDates.TryParse(text, out _));
}
