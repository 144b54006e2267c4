namespace OrleansMl.Cases.Tests.Training;

/// <summary>A missing-value marker is either kept as a value or reported, never dropped silently.</summary>
public sealed class MissingWordTests(CasesSilo silo)
{
    [Fact]
    public async Task The_country_code_NA_read_as_missing_is_reported_with_the_option_that_keeps_it()
    {
        var file = CasesSilo.File("more/country.csv");

        var told = await silo.Oml("dataset", "import", "country", file, "--column", "country=text");
        var kept = await silo.Oml("dataset", "import", "country-kept", file, "--keep-words");
        var rows = await silo.Oml("dataset", "rows", "country-kept", "--json");

        Assert.Contains("'NA'", told.Done().Out);
        Assert.Contains("keep-words", told.Out);
        kept.Done();
        Assert.Contains("\"country\":\"NA\"", rows.Done().Out);
    }
}
