using System.Numerics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;

namespace OrleansMl.Services.Reports;

/// <summary>Scores a report's rows once for all sections, and reports what limits their validity.</summary>
/// <param name="data">The rows.</param>
/// <param name="general">Receives the findings and notes about the whole report.</param>
/// <param name="time">Measures the model's speed.</param>
internal sealed class ReportScoring(ReportData data, SectionWriter general, TimeProvider time)
{
    private const int MinRows = 512;
    private const int MaxClasses = 10_000;

    // Enough for every image corruption, however slow the encoder is.
    private const int MinEncoderBudget = 4_096;

    /// <summary>Adds the rows, the model and its predictions to a context.</summary>
    /// <exception cref="InvalidInputException">No row can be evaluated.</exception>
    public ReportContext Complete(
        ReportContext context,
        IInferenceSession session,
        IImageFiles images
    )
    {
        var reader = data.Reader;
        RequireLabels(context);
        var model = new SessionModel(session, data.Mapping, reader, context.Stop)
        {
            MaxBatchRows = context.Splitter.MaxBatchRows,
            Images = context.HasImageFiles
                ? new(images, data.Mapping, context.Splitter.Inputs)
                : null,
        };
        var rowsPerSecond = MeasureSpeed(model);
        var limit = RowsIn(context.IsFull ? 300 : 3, rowsPerSecond, int.MaxValue);

        var evaluated = ScorableRows.Of(model, data.Evaluated.Sample(limit, context.Seed));
        if (evaluated.Rows.Count == 0)
            throw new InvalidInputException(
                $"{context.Version.Id} could not score any row of {context.Dataset!.Id}: {evaluated.Reason}."
            );
        var training = ScorableRows.Of(model, data.Training.Sample(limit, context.Seed));
        Review(evaluated);

        var classes = reader.Classes;
        var hasNewClasses = reader.ModelClassCount > 0 && classes.Count > reader.ModelClassCount;
        return context with
        {
            Model = model,
            PredictionBudget = context.IsFull
                ? Math.Max(
                    RowsIn(60, rowsPerSecond, 2_000_000),
                    context.Splitter.HasEncoders ? MinEncoderBudget : 0
                )
                : RowsIn(1, rowsPerSecond, 100_000),
            Features = SessionModel.FeaturesOf(data.Mapping),
            TokenColumns = model.TokenColumns,
            Output = data.Target.Output,
            Label = data.Target.Truth.Name,
            Classes = classes,
            ModelClassCount = reader.ModelClassCount,
            PositiveClass = classes.Count == 2 ? FindPositiveClass(context) : null,
            Quantile = data.Target.Quantile,
            Evaluated = evaluated.Rows,
            Predictions = evaluated.Predictions with { ClassCount = classes.Count },
            IsHeldOut = data.Selection.IsHeldOut,
            Training = training.Rows,
            TrainingPredictions = training.Predictions with { ClassCount = classes.Count },
            MembershipObstacle = data.Selection.MembershipObstacle
                ?? (training.Rows.Count == 0 ? "the dataset has no labeled training rows" : null),
            NetworkObstacle = context.NetworkObstacle
                ?? (
                    hasNewClasses
                        ? "some rows have a label that the network has no output for"
                        : null
                ),
        };
    }

    private int FindPositiveClass(ReportContext context)
    {
        var version = context.Version;
        var classes = data.Reader.Classes;
        if (PositiveClasses.FindRecorded(version, data.Target.Output) is { } label)
            return classes[0] == label ? 0 : 1;
        if (PositiveClasses.FindByName(classes) is { } named)
            return named;

        var dataset = context.Dataset!;
        var counts = PositiveClasses.Count(
            classes,
            version.Signature,
            dataset,
            data.Target.Truth.Name
        );
        var positive = PositiveClasses.Choose(classes, counts);
        general.AddNote(
            $"The positive class is '{classes[positive]}', {(counts[0] == counts[1] ? "the last class by name" : $"the rarer class in {dataset.Id}")}, because the model does not record one. To choose it, import the model with --positive-class."
        );
        return positive;
    }

    private void RequireLabels(ReportContext context)
    {
        var reader = data.Reader;
        var column = data.Target.Truth.Name;
        if (data.Evaluated.Count == 0)
            throw new InvalidInputException(
                $"{context.Dataset!.Id} has no rows to evaluate: the split '{data.Selection.Split}' has no values in column '{column}'."
            );
        if (reader.Classes.Count > Math.Max(MaxClasses, reader.ModelClassCount))
            throw new InvalidInputException(
                $"label: expected at most {MaxClasses:N0} classes in '{column}', got {reader.Classes.Count:N0}."
            );

        if (
            reader.ModelClassCount > 0
            && data.Evaluated.Targets.All(target => target >= reader.ModelClassCount)
        )
            throw new InvalidInputException(
                $"None of the labels in column '{column}' is a class of model {context.Version.Id}. The labels are {Quote(reader.Classes.Skip(reader.ModelClassCount))}. The model's classes are {Quote(reader.Classes.Take(reader.ModelClassCount))}. Choose another label column with --label, or import the model again and list its classes with --labels."
            );
    }

    private void Review(ScorableRows evaluated)
    {
        var reader = data.Reader;
        var rows = evaluated.Rows;
        RowFindings.AddSelection(general, data.Selection, rows.Count);
        RowFindings.AddUnscored(
            general,
            evaluated.Rejected,
            evaluated.Rejected + rows.Count,
            evaluated.Reason,
            evaluated.Imputed
        );

        var unknown = rows.Targets.Count(target =>
            reader.ModelClassCount > 0 && target >= reader.ModelClassCount
        );
        if (unknown > 0)
            general.AddFinding(
                FindingSeverity.Warning,
                "unknown_labels",
                $"Some rows count as misclassified because their label is not one of the model's classes: {Quote(reader.Classes.Skip(reader.ModelClassCount))}.",
                $"{unknown:N0} of {rows.Count:N0} rows",
                "Correct these labels, or train the model with these classes."
            );

        if (data.Stray is { } stray)
            general.AddFinding(
                FindingSeverity.Warning,
                "unknown_labels",
                $"Some rows have a label that is not one of the model's two classes: {Quote(stray.Labels)}. All metrics leave these rows out.",
                $"{stray.Rows:N0} of {stray.Total:N0} rows",
                "Correct these labels, or train the model with these classes."
            );

        if (reader.ConvertsLogits)
            general.AddNote(
                "The model's scores are not probabilities, so they were treated as logits and converted with softmax."
            );
    }

    /// <summary>Returns the rows per second of the fastest of a few calls, which other load affects least.</summary>
    private double MeasureSpeed(SessionModel model)
    {
        var rows = data.Evaluated.Sample(Math.Min(model.BatchRows, 256), seed: 0);
        var seconds = double.PositiveInfinity;
        for (var call = 0; call < 3; call++)
        {
            var start = time.GetTimestamp();
            ScorableRows.Of(model, rows);
            seconds = Math.Min(seconds, time.GetElapsedTime(start).TotalSeconds);
        }
        return rows.Count / Math.Max(seconds, 1e-6);
    }

    // Rounded to a power of two, so that the same report rarely differs between runs.
    private static int RowsIn(double seconds, double rowsPerSecond, int limit)
    {
        var rows = (uint)Math.Clamp(seconds * rowsPerSecond, MinRows, int.MaxValue);
        return Math.Min(limit, 1 << BitOperations.Log2(rows));
    }

    private static string Quote(IEnumerable<string> labels) =>
        string.Join(", ", labels.Take(5).Select(label => $"'{label}'"));
}
