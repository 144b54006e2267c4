using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Tests.Datasets;

/// <summary>Appended and scored numbers end up in the unit of the earlier rows, or are rejected.</summary>
public sealed class UnitTests : IDisposable
{
    private readonly Import _import = new();

    public UnitTests() => _import.Options.InferenceRows = 2;

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("10 kg|25 kg", "4000 g|4500 g", new[] { 4, 4.5 })]
    [InlineData("10 kg|25 kg", "11 lb", new[] { 4.98951607 })]
    [InlineData("10 kg|25 kg", "1 kg|2 kg|3 kg|500 g|7|0.25 t", new[] { 1, 2, 3, 0.5, 7, 250 })]
    [InlineData("10 kg|25 kg", "1|2|3|500 g", new[] { 1, 2, 3, 0.5 })]
    [InlineData("2 h|3 h", "90 minutes", new[] { 1.5 })]
    [InlineData("€10|€25", "5 EUR|7", new[] { 5.0, 7 })]
    [InlineData("10%|25%", "0.5|0.25|12", new[] { 0.5, 0.25, 12 })]
    [InlineData("0.1|0.25", "$5|7", new[] { 5.0, 7 })]
    public async Task Appended_and_scored_numbers_get_the_earlier_unit(
        string earlier,
        string later,
        double[] expected
    )
    {
        var dataset = await ImportAsync(earlier);

        var added = await _import.RunAsync(Append(dataset, later));

        Assert.Equal(expected, _import.Rows(added).Select(row => Convert.ToDouble(row[1], null)));
        Assert.Equal(expected, Score(dataset, later));
        Assert.Equal(dataset.Schema[1].Unit, added.Schema[1].Unit);
    }

    [Theory]
    [InlineData("10%|25%", "0.1|0.25", "no unit in the new rows, but the unit '%'")]
    [InlineData("10k|25k", "12000", "no unit in the new rows, but the unit 'k'")]
    [InlineData("0.1|0.25", "10%|25%", "the unit '%' in the new rows, but no recorded unit")]
    [InlineData("10|25", "4000 g", "the unit 'g' in the new rows, but no recorded unit")]
    [InlineData("$10|$25", "€10|€25", "the unit '€' in the new rows, but the unit '$'")]
    [InlineData("10 °C|25 °C", "50 °F", "the unit '°F' in the new rows, but the unit '°C'")]
    public async Task Numbers_of_an_unknown_scale_are_rejected(
        string earlier,
        string later,
        string problem
    )
    {
        var dataset = await ImportAsync(earlier);

        Assert.Contains(
            $"{problem} in the existing rows",
            await _import.RefusalAsync(Append(dataset, later))
        );
        Assert.Contains(
            $"{problem} in the training data",
            Assert.Throws<InvalidInputException>(() => Score(dataset, later)).Message
        );
    }

    [Fact]
    public async Task The_option_that_the_error_names_takes_numbers_as_they_are()
    {
        var append = Append(await ImportAsync("10%|25%"), "0.1|0.25");

        var added = await _import.RunAsync(
            append with
            {
                ColumnKinds = new Dictionary<string, ColumnKind> { ["x"] = ColumnKind.Number },
            }
        );

        Assert.Contains("column x=number", await _import.RefusalAsync(append));
        Assert.Equal(0.1, _import.Rows(added)[0][1]);
    }

    [Theory]
    [InlineData("10%|25%", "5%|6%|7%|0.1")]
    [InlineData("$1|$2", "$5|$6|$7|€8")]
    [InlineData("1 kg|2 kg", "5 kg|6 kg|7 kg|8 km")]
    [InlineData("1|2", "5|6|7|8 kg")]
    public async Task One_cell_of_another_unit_fails_an_append_and_loses_its_scored_row(
        string earlier,
        string later
    )
    {
        var dataset = await ImportAsync(earlier);

        Assert.Contains("line 5", await _import.RefusalAsync(Append(dataset, later)));
        Assert.Equal([5, 6, 7, double.NaN], Score(dataset, later));
    }

    [Theory]
    [InlineData("10 kg|25 kg", "10 lb|25 lb", false)]
    [InlineData("10%|25%", "0.1|0.25", false)]
    [InlineData("10%|25%", "10|25", true)]
    [InlineData("10 kg|25 kg", "10|25", true)]
    [InlineData("€10|€25", "10 EUR|25 EUR", true)]
    public async Task A_stored_dataset_is_scored_only_in_the_unit_of_the_training_data(
        string trained,
        string cells,
        bool fits
    )
    {
        var training = await ImportAsync(trained);
        var scored = await ImportAsync(cells) with { Id = new("other", 1) };

        var error = Record.Exception(() => RecordedUnits.RequireSame(scored, training, ["x"]));

        Assert.Equal(fits ? null : typeof(InvalidInputException), error?.GetType());
        RecordedUnits.RequireSame(scored, training, ["code"]);
    }

    [Fact]
    public async Task Parquet_numbers_are_taken_to_be_in_the_trained_unit()
    {
        var dataset = await ImportAsync("0.1%|0.25%");
        using var shard = await _import.Artifacts.AcquireAsync(
            dataset.Shards[0].Artifact,
            TestContext.Current.CancellationToken
        );

        Assert.Equal([0.1, 0.25], Score(dataset, new DatasetSourceFile("t.parquet", shard.Path)));
    }

    private DatasetSourceFile Write(string cells) =>
        _import.File(
            "t.csv",
            "code,x\n" + string.Concat(cells.Split('|').Select((cell, i) => $"n{i},{cell}\n"))
        );

    private async Task<DatasetManifest> ImportAsync(string cells) =>
        Import.Commit(await _import.RunAsync(Write(cells)));

    private DatasetImportRequest Append(DatasetManifest dataset, string cells) =>
        new()
        {
            Name = "d",
            Files = [Write(cells)],
            AppendTo = dataset,
        };

    private double[] Score(DatasetManifest dataset, string cells) => Score(dataset, Write(cells));

    private double[] Score(DatasetManifest dataset, DatasetSourceFile file)
    {
        using var table = new OpenTable(
            new TableRequest
            {
                File = file,
                ExpectedNames = ["code", "x"],
                TrainingColumns = dataset.Schema,
            },
            _import.Options
        );
        var batch = table
            .Read([new TableColumn("x", ColumnKind.Number)], TestContext.Current.CancellationToken)
            .First();
        return batch.Columns[0].Numbers![..batch.Rows];
    }
}
