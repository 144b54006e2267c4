using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Explanations.Perturbation;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Shows which regions of an image file and which words of a text matter in a few rows.</summary>
/// <param name="context">The report.</param>
/// <param name="chosenClass">The class to explain; null for each row's predicted class.</param>
internal sealed class OcclusionExamples(ReportContext context, int? chosenClass)
{
    private const int MaxRows = 8;
    private const int WordsPerText = 5;

    private readonly List<ReportImage> _images = [];
    private readonly List<IReadOnlyList<ReportCell>> _words = [];

    public void Write(SectionWriter section)
    {
        var budget = context.PredictionBudget / 8;
        foreach (var row in ExplainedSample.Draw(context.Evaluated.Count, MaxRows, context.Seed))
        {
            if (budget > 0)
                budget -= Explain(row);
        }

        var quantity = context.IsClassification
            ? "the probability of the explained class"
            : $"the predicted '{context.Label}'";
        if (_images.Count > 0)
            section.Add(
                new ReportGallery
                {
                    Name = "region_occlusion",
                    Title = "Most influential image regions",
                    Description =
                        $"Each region was covered in turn. Red regions raise {quantity}, and blue ones lower it.",
                    PerRow = 4,
                    Images = _images,
                }
            );
        if (_words.Count > 0)
            section.Add(
                new ReportTable
                {
                    Name = "top_words",
                    Title = "Most influential words",
                    Description =
                        $"A word's contribution is how much {quantity} falls when the word is deleted.",
                    Columns = ["row_number", "explained_class", "input", "word", "contribution"],
                    Rows = _words,
                }
            );
    }

    /// <summary>Explains one evaluated row, and returns the number of predictions that this took.</summary>
    private int Explain(int row)
    {
        var inputs = context.Model.Encode(context.Evaluated.Take([row]));
        var element = chosenClass ?? (int)context.Predictions.Values[row];
        var number = context.Evaluated.RowNumbers[row];
        var label = context.Classes.ElementAtOrDefault(element);
        var whole = ValueOf(context.Predictions, row, element);
        var predictions = 0;
        foreach (var input in inputs)
        {
            var parts = context.Splitter.Split(input, new ExplanationRequest());
            if (parts is null or ImageRegions { IsMissing: true })
                continue;

            double[] values =
            [
                .. Occlude(input, parts)
                    .Select(changed =>
                        context.Model.Predict([
                            .. inputs.Select(each => each.Name == input.Name ? changed : each),
                        ])
                    )
                    .Select(without => whole - ValueOf(without, 0, element)),
            ];
            predictions += values.Length;
            if (parts is ImageRegions regions)
                _images.Add(RegionHeatMap.Draw(regions, values, $"row {number} {label}".TrimEnd()));
            if (parts is not TextWords text)
                continue;
            foreach (
                var (word, value) in text
                    .Words.Zip(values)
                    .OrderByDescending(pair => Math.Abs(pair.Second))
                    .Take(WordsPerText)
            )
                _words.Add([(double)number, label, input.Name, word, value]);
        }
        return predictions;
    }

    /// <summary>Returns the input without each of its parts in turn.</summary>
    private static IEnumerable<InferenceTensor> Occlude(InferenceTensor input, IInputParts parts)
    {
        var map = PlayerMap.Of(parts);
        var perturbation = new RowPerturbation([input], [input.Data], [map]);
        int[] players = [.. Enumerable.Range(0, map.Count)];
        return players.Select(hidden =>
            perturbation.Apply([Array.ConvertAll(players, player => player != hidden)])[0]
        );
    }

    private double ValueOf(ReportPredictions predictions, int row, int element) =>
        context.IsClassification
            ? predictions.ProbabilityOf(row, element)
            : predictions.Values[row];
}
