using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Diagnostics;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Shows the rows that most activate a layer as a whole, and some of its units.</summary>
internal sealed class TopActivations(
    ReportContext context,
    ReportRows rows,
    NetworkLayer layer,
    IReadOnlyList<float[]> activations
)
{
    private const int DefaultUnits = 5;
    private const int RowsPerUnit = 8;

    public void Write(ImageColumnRenderer? images, SectionWriter section)
    {
        List<(string Unit, int Row, double Activation)> top =
        [
            .. Top("layer", row => row.Average()),
            .. ChooseUnits().SelectMany(unit => Top($"unit {unit}", row => row[unit])),
        ];
        var title =
            $"Rows that most activate {layer.Name} ({layer.Kind}, {activations[0].Length} units)";
        var description =
            $"The rows with the highest activations among {rows.Count:N0} sampled rows. Rows are first ranked by the mean activation of the whole layer. Each selected unit then gets its own ranking. In a convolutional layer, a unit is a channel.";
        var table = new ReportTable
        {
            Name = "top_activations",
            Title = title,
            Description = description,
            Columns = ["unit", "row_number", "label", "activation"],
            Rows =
            [
                .. top.Select(each =>
                    new[]
                    {
                        each.Unit,
                        (double)rows.RowNumbers[each.Row],
                        LabelOf(each.Row),
                        each.Activation,
                    }
                ),
            ],
        };
        section.AddNote(
            $"To inspect another layer, set 'layer' to one of: {string.Join(", ", NetworkLayer.Of(context.Plan!).Select(each => $"{each.Name} ({each.Kind})"))}."
        );
        if (images is null)
        {
            section.Add(table);
            return;
        }

        section.AddData(table);
        section.Add(
            new ReportGallery
            {
                Name = table.Name,
                Title = title,
                Description = description,
                PerRow = Math.Min(RowsPerUnit, rows.Count),
                Images =
                [
                    .. top.Select(each =>
                        images.Plain(
                            each.Row,
                            $"{each.Unit}: {each.Activation:G3} ({LabelOf(each.Row)})"
                        )
                    ),
                ],
            }
        );
    }

    /// <summary>Returns the named units, or else those that vary most between rows.</summary>
    private IEnumerable<int> ChooseUnits()
    {
        var named = context.Options.Units;
        var count = activations[0].Length;
        if (named.Count == 0)
            return Enumerable.Range(0, count).OrderByDescending(Variance).Take(DefaultUnits);
        return named.Max() < count
            ? named
            : throw new InvalidInputException(
                $"units: the layer '{layer.Name}' has no unit {named.Max()}. Its units are numbered 0 to {count - 1}."
            );
    }

    private double Variance(int unit)
    {
        var mean = activations.Average(row => row[unit]);
        return activations.Average(row => Math.Pow(row[unit] - mean, 2));
    }

    private IEnumerable<(string, int, double)> Top(string unit, Func<float[], double> activation) =>
        activations
            .Select((values, row) => (Unit: unit, Row: row, Activation: activation(values)))
            .OrderByDescending(each => each.Activation)
            .Take(RowsPerUnit);

    private ReportCell LabelOf(int row) =>
        context.IsClassification
            ? context.Classes[(int)rows.Targets[row]]
            : (ReportCell)rows.Targets[row];
}
