namespace OrleansMl.Cases.Tests.Training;

/// <summary>A missing-value marker is either kept as a value or reported, never dropped silently.</summary>
public sealed class MissingWordTests(CasesSilo silo)
{
    [Fact]
    public async Task The_country_code_NA_is_kept_unless_it_is_declared_missing()
    {
        var file = CasesSilo.File("more/country.csv");

        (await silo.Oml("dataset", "import", "country", file)).Done();
        var told = await silo.Oml("dataset", "import", "country-missing", file, "--missing", "NA");
        var rows = await silo.Oml("dataset", "rows", "country", "--json");

        Assert.Contains("\"country\":\"NA\"", rows.Done().Out);
        Assert.Contains("'NA' in 'country' was treated as missing", told.Done().Out);
    }
}
