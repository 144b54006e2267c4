namespace OrleansMl.Data.Tests.Datasets.Fuzzing;

/// <summary>A short run of what scripts/fuzz does at length. It measures the memory of the whole process, so it runs alone.</summary>
[Collection(nameof(Alone))]
public sealed class TableFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Absurd_and_damaged_text_files_are_read_or_rejected()
    {
        const int cases = 2_000;
        using var fuzz = new TableFuzz(20260101, output.WriteLine);
        Assert.Null(fuzz.Run(cases));
        // Some files must be accepted and some rejected.
        Assert.InRange(fuzz.Read, cases / 10, cases * 9 / 10);
    }
}
