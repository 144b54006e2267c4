using System.Numerics;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Screening;

/// <summary>The models whose out-of-fold predictions judge a dataset's labels. They are small and regularized, so that they do not memorize wrong labels.</summary>
/// <param name="Dataset">The version, with only the columns that the models read.</param>
/// <param name="Models">The models; their first output is the label.</param>
/// <param name="Folds">The number of folds.</param>
/// <param name="Notes">The columns that are not used, and why.</param>
public sealed record ScreeningPlan(
    DatasetManifest Dataset,
    IReadOnlyList<TrainingPlan> Models,
    int Folds,
    IReadOnlyList<string> Notes
)
{
    /// <summary>Each model is trained on a sample of at most this many rows.</summary>
    public const int MaxTrainingRows = 100_000;

    private const int MinRows = 50;
    private const int MaxClasses = 1_000;

    /// <summary>The predictions, rows × classes, are held in memory once per model and pass.</summary>
    private const long MaxPredictions = 20_000_000;

    private const int MaxTreeClasses = 30;
    private const int Steps = 1_600;
    private const int MaxFlatPixels = 2_048;
    private const long TextValues = 50_000_000;

    private static readonly JsonSerializerOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Chooses the models for a dataset.</summary>
    /// <exception cref="InvalidInputException">The dataset cannot be screened for this target.</exception>
    public static ScreeningPlan Create(
        DatasetManifest dataset,
        ScreeningJob job,
        IReadOnlyList<EncoderFile> encoders
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(job);
        RequireColumns(dataset, job);
        if (
            encoders is [var only]
            && only.InputType() is FeatureType.Image
            && !Datasets.DatasetSchemas.HasImageFiles(dataset.Schema)
        )
            throw new InvalidInputException(
                $"encoder: {only.Encoder.Version} encodes image files, but {dataset.Id} has none."
            );
        var all = Plan(
            dataset,
            job.Target,
            new
            {
                except = job.Except,
                text = true,
                encoders = encoders.Select(file => file.Encoder.Reference),
            },
            new() { ["model_type"] = "network" },
            encoders
        );
        var inputs = all.Model.Inputs;
        var classes = all.Model.Heads[0].Classes.Count;
        RequireSize(dataset, job.Target, classes);

        // Without its companion columns, a label from labeling functions is an ordinary label.
        var used = dataset with
        {
            Schema =
            [
                .. dataset.Schema.Where(column =>
                    column.Name == job.Target || inputs.Any(input => input.Column == column.Name)
                ),
            ],
        };
        var features = inputs.Select(input => Describe(input, dataset.Rows)).ToList();
        var hasImage = inputs.Any(input => input.Transform is ImageTransform);
        var rows = Math.Min(dataset.Rows, MaxTrainingRows);

        List<Dictionary<string, object>> models = [Network(rows, hasImage)];
        if (!hasImage && rows * all.Model.CombinerWidth * classes <= 1e8)
            models.Add(new() { ["trainer"] = new { optimizer = new { type = "newton" } } });
        if (!hasImage && encoders.Count == 0 && classes <= MaxTreeClasses)
            models.Add(Trees(rows));

        return new ScreeningPlan(
            used,
            [.. models.Select(model => Plan(used, job.Target, features, model, encoders))],
            dataset.Rows > 20_000 ? 3 : 5,
            [.. all.Notes.Where(note => note.StartsWith("Excluded", StringComparison.Ordinal))]
        );
    }

    private static void RequireColumns(DatasetManifest dataset, ScreeningJob job)
    {
        string[] names = [.. dataset.Schema.Select(column => column.Name)];
        if (
            job.Except.Prepend(job.Target).FirstOrDefault(name => !names.Contains(name)) is
            { } unknown
        )
            throw new InvalidInputException(
                $"{dataset.Id} has no column '{unknown}'{NearestName.Hint(unknown, names)}"
            );

        var kind = dataset.Schema.First(column => column.Name == job.Target).Kind;
        if (kind is not (ColumnKind.Text or ColumnKind.Integer or ColumnKind.Boolean))
            throw new InvalidInputException(
                $"target: expected a column of class labels (strings, integers or booleans), but '{job.Target}' has the type {kind.ToString().ToLowerInvariant()}. To find wrong values in a regression target, look at the residuals in 'oml model report'."
            );
    }

    private static void RequireSize(DatasetManifest dataset, string target, int classes)
    {
        var labeled = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == target)
            .Sum(column => column.Count);
        if (labeled < MinRows || labeled < 5L * classes || classes > MaxClasses)
            throw new InvalidInputException(
                $"Column '{target}' of {dataset.Id} cannot be screened: it has {labeled:N0} labeled rows and {classes:N0} classes. Screening needs at least {MinRows} labeled rows, at most {MaxClasses:N0} classes, and an average of at least 5 labeled rows per class."
            );
        if (dataset.Rows * classes > MaxPredictions)
            throw new InvalidInputException(
                $"Screening requires rows × classes to be at most {MaxPredictions:N0}, but {dataset.Id} has {dataset.Rows:N0} rows and {classes:N0} classes. Split the dataset and screen each part."
            );
    }

    private static Dictionary<string, object> Describe(InputPlan input, long rows)
    {
        Dictionary<string, object> feature = new()
        {
            ["name"] = input.Name,
            ["column"] = input.Column,
            ["type"] = input.Transform.GetType().Name[..^"Transform".Length].ToLowerInvariant(),
        };
        if (input.FindFrozenEncoder() is { } encoder)
        {
            feature["type"] = encoder.Type.ToString().ToLowerInvariant();
            feature["encoder"] = new { type = "pretrained", model = encoder.Version };
        }
        if (input.Transform is TextTransform)
            feature["preprocessing"] = new
            {
                // The score thresholds were calibrated with this weighting.
                weighting = "binary",
                hash_buckets = BitOperations.RoundUpToPowerOf2(
                    (uint)Math.Clamp(Math.Min(TextValues / rows, rows), 256, 2_048)
                ),
            };
        if (input.Transform is ImageTransform image)
        {
            // Image files have no pixel statistics.
            if (image.Resize is null)
                feature["preprocessing"] = new { scaling = "standardize" };
            feature["encoder"] =
                image.Height * image.Width * image.Channels <= MaxFlatPixels
                || Math.Min(image.Height, image.Width) < 16
                    ? new { type = "mlp", hidden = (int[])[128] }
                    : new
                    {
                        type = "cnn",
                        channels = (int[])[16, 32],
                        stride = Math.Clamp(Math.Min(image.Height, image.Width) / 32, 1, 8),
                    };
        }
        return feature;
    }

    private static Dictionary<string, object> Network(long rows, bool hasImage)
    {
        var batchSize = rows < 5_000 ? 32 : 128;
        return new()
        {
            ["combiner"] = new
            {
                hidden = hasImage ? [] : (int[])[64],
                dropout = hasImage ? 0 : 0.1,
            },
            ["trainer"] = new
            {
                optimizer = new
                {
                    type = "adamw",
                    learning_rate = hasImage ? 0.002 : 0.01,
                    weight_decay = 0.05,
                },
                schedule = new { type = "cosine" },
                batch_size = batchSize,
                epochs = Math.Clamp(Steps * batchSize / rows, 4, hasImage ? 12 : 60),
            },
        };
    }

    private static Dictionary<string, object> Trees(long rows) =>
        new()
        {
            ["model_type"] = "trees",
            ["trees"] = new
            {
                num_iterations = 80,
                num_leaves = rows < 2_000 ? 8 : 24,
                min_data_in_leaf = Math.Clamp(rows / 100, 5, 20),
                feature_fraction = 0.6,
                lambda_l2 = 5,
                max_bin = 63,
            },
        };

    private static TrainingPlan Plan(
        DatasetManifest dataset,
        string target,
        object inputs,
        Dictionary<string, object> keys,
        IReadOnlyList<EncoderFile> encoders
    )
    {
        keys["model"] = ScreeningDocument.Kind;
        keys["dataset"] = dataset.Id.Name;
        keys["input_features"] = inputs;
        keys["output_features"] = new[]
        {
            new
            {
                name = "screened_label",
                column = target,
                type = nameof(FeatureType.Category).ToLowerInvariant(),
            },
        };

        // The positions of the errors would refer to a document that the user has never seen.
        var config = TrainingConfigParser.Parse(JsonSerializer.Serialize(keys, Json)) with
        {
            Encoders = encoders,
        };
        return TrainingPlanner.TryPlan(config, dataset, out var plan, out var errors)
            ? plan!
            : throw new InvalidInputException(
                $"{dataset.Id} cannot be screened: {errors[0].Message}"
            );
    }
}
