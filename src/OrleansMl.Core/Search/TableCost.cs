using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;

namespace OrleansMl.Core.Search;

/// <summary>
/// Estimates training times on one core from a table's shape. The clock plays no part, so that a seeded search plans the same
/// trials on any machine.
/// </summary>
/// <param name="Rows">The rows to train on.</param>
/// <param name="Columns">The table's columns.</param>
/// <param name="Classes">The classes of all category targets, plus one for each other target.</param>
internal sealed record TableCost(long Rows, int Columns, int Classes)
{
    /// <summary>The seconds that loading LibTorch takes, which trees and linear models do not need.</summary>
    public const double TorchLoadSeconds = 1;

    /// <summary>Below this many rows, small trees and small batches tend to be better.</summary>
    public const long FewRows = 2_000;

    /// <summary>The trend, months, weekdays and hours of a date.</summary>
    private const int DateFeatures = 44;

    /// <summary>What a text, an image or a category with uncounted values counts as.</summary>
    private const int ManyFeatures = 10_000;

    /// <summary>Rows × inputs × classes up to which a linear model is solved in seconds.</summary>
    private const long SolvableWork = 250_000_000;

    /// <summary>The input features after one-hot encoding.</summary>
    public int Features { get; init; } = Columns;

    /// <summary>Whether a linear model is worth trying.</summary>
    public bool IsSolvable => Rows * Math.Max(8, Columns) * Classes <= SolvableWork;

    /// <summary>The seconds of one boosting iteration. One tree per iteration serves two classes.</summary>
    public double IterationSeconds =>
        (Classes > 2 ? Classes : 1) * (3e-4 + (Rows * Columns * 8e-9));

    /// <summary>The seconds to solve a linear model. Several classes need many more passes over the rows.</summary>
    public double LinearSeconds =>
        (Classes > 2 ? 300 : 60) * Rows * Classes * (15 + Columns) * 1e-9;

    /// <summary>Measures a table.</summary>
    public static TableCost Of(
        DatasetManifest dataset,
        IEnumerable<(string Column, string Name, FeatureType Type)> outputs,
        IEnumerable<ColumnChoice> inputs
    ) =>
        new(
            DefaultSpaces.CountTrainingRows(dataset),
            dataset.Schema.Count,
            outputs.Sum(output =>
                output.Type is FeatureType.Category
                    ? dataset
                        .Statistics.SelectMany(split => split.Columns)
                        .Where(column => column.Column == output.Column)
                        .Max(column => column.Values.Count)
                    : 1
            )
        )
        {
            Features = inputs.Sum(input => FeaturesOf(dataset, input)),
            HasText = inputs.Any(input => input.Type is FeatureType.Text),
        };

    /// <summary>Whether an input is text without an encoder.</summary>
    public bool HasText { get; private init; }

    /// <summary>The text inputs for which a solved linear model gets a vocabulary.</summary>
    public int Vocabularies { get; init; }

    /// <summary>Whether a linear model with vocabularies is solved, by the rule of a single training run.</summary>
    public bool SolvesVocabularies =>
        Vocabularies > 0
        && Rows * (Columns + (Vocabularies * TextDefaults.VocabularyWidth)) * Classes
            <= SolverDefaults.MaxVocabularyWork;

    /// <summary>The rows of the final model as a multiple of <see cref="Rows"/>; more than 1 if the trials run on a sample.</summary>
    public double RowsFactor { get; private init; } = 1;

    /// <summary>Whether the first target is a number.</summary>
    public bool IsRegression { get; init; }

    /// <summary>Whether some of the columns are the outputs of frozen encoders.</summary>
    public bool HasEmbeddings { get; private init; }

    /// <summary>Adds the outputs of frozen encoders, each element of which costs as much as a numeric column.</summary>
    public TableCost WithEmbeddings(int width) =>
        this with
        {
            Columns = Columns + width,
            Features = Features + width,
            HasEmbeddings = width > 0,
        };

    /// <summary>Returns the cost of trials on a sample of at most this many rows; null for all rows.</summary>
    public TableCost OnSample(int? rows) =>
        rows < Rows
            ? this with
            {
                Rows = rows.Value,
                RowsFactor = (double)Rows / rows.Value,
            }
            : this;

    /// <summary>Rounds a budget to 12, 24, 48, … seconds, so that the second that an import takes rarely changes the trials.</summary>
    public static double NominalSeconds(TimeSpan budget) =>
        0.75 * Math.Pow(2, Math.Ceiling(Math.Log2(Math.Max(1, budget.TotalSeconds))));

    /// <summary>Returns the seconds of one optimizer step of a network with two hidden layers. An embedded column has several features.</summary>
    public double StepSeconds(int batch, int first, int second) =>
        3e-5 + (batch * 1e-10 * ((2.0 * Columns * first) + (first * second) + (second * Classes)));

    private static int FeaturesOf(DatasetManifest dataset, ColumnChoice input) =>
        input.Type switch
        {
            FeatureType.Number or FeatureType.Binary => 1,
            FeatureType.Date => DateFeatures,
            FeatureType.Category => 2
                + (SearchFolds.CountValues(dataset, input.Column) ?? ManyFeatures),
            FeatureType.Vector => dataset
                .Schema.Single(column => column.Name == input.Column)
                .Shape[0],
            _ => ManyFeatures,
        };
}
