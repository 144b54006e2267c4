using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Tensors;

public sealed class ManyRowsTests
{
    private const int Rows = 100;

    [Theory]
    [InlineData(ColumnKind.Text, true, null)]
    [InlineData(ColumnKind.Text, false, "red")]
    [InlineData(ColumnKind.Number, true, null)]
    [InlineData(ColumnKind.Number, false, null)]
    [InlineData(ColumnKind.Number, true, "2")]
    public void A_batch_gets_the_same_elements_and_notes_as_its_single_rows(
        ColumnKind kind,
        bool allowsMissing,
        string? imputedValue
    )
    {
        var signature = new TensorSignature
        {
            Name = "x",
            Datatype = kind is ColumnKind.Text ? "BYTES" : "FP32",
            Shape = [-1],
            Values = kind is ColumnKind.Text ? ["red", "grün"] : [],
            AllowsMissing = allowsMissing,
            ImputedValue = imputedValue,
        };
        var column = new InputColumn(
            new ModelInput(signature),
            new DatasetColumn { Name = "x", Kind = kind }
        );
        var random = new Random(1);
        var values = new ColumnBatch
        {
            Texts = random.GetItems<string?>(
                ["red", "grün", " red", "RED", "blue", "", null],
                Rows
            ),
            Numbers = random.GetItems([0.1, -3, 1e300, double.NaN], Rows),
        };
        int[] rows = [.. Enumerable.Range(0, Rows)];
        List<CellNote> batchNotes = [];
        List<CellNote> singleNotes = [];

        var batch = Read(rows, batchNotes);
        var singles = rows.SelectMany(row => Read([row], singleNotes)).ToArray();

        Assert.Equal(singles, batch);
        Assert.NotEmpty(batchNotes);
        Assert.Equal(singleNotes, batchNotes);

        byte[] Read(int[] part, List<CellNote> notes) =>
            column.Read(values, part, notes, notes, notes).Data.ToArray();
    }
}
