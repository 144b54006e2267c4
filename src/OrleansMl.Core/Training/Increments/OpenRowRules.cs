using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Increments;

/// <summary>Checks the dataset version that <c>open_rows</c> names against the plan of its run.</summary>
public static class OpenRowRules
{
    /// <summary>Returns the notes on the open rows.</summary>
    /// <exception cref="InvalidInputException">The run has nothing to learn, or the open rows lack one of its columns.</exception>
    public static IReadOnlyList<string> Check(
        TrainingPlan plan,
        DatasetManifest dataset,
        DatasetManifest open
    )
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(open);
        if (!plan.LearnsOpenRows)
        {
            const string Reason = "only an update of trees or of a linear model learns open rows";
            return plan.Continuation?.Start.NewRowsOf(dataset) == 0
                ? throw new InvalidInputException(
                    $"open_rows: {dataset.Id} has no new rows, and {Reason}. Append rows first."
                )
                : [$"The run ignores {open.Id}, because {Reason}."];
        }

        var used = plan
            .Members.Select(member => member.Plan.Model)
            .Append(plan.Model)
            .SelectMany(model =>
                model
                    .Inputs.Select(input => input.Column)
                    .Concat(
                        model.Heads.SelectMany(head => new[] { head.Column, head.SampleWeight })
                    )
            );
        return
            dataset
                .Schema.IntersectBy(used, column => column.Name)
                .FirstOrDefault(column => !open.Schema.Any(other => Fits(other, column)))
                is { } lacking
            ? throw new InvalidInputException(
                $"open_rows: expected the column '{lacking.Name}' in {open.Id}, with the type that it has in {dataset.Id}."
            )
            : [];
    }

    // An implied label has a fraction, even if all real ones are integers.
    private static bool Fits(DatasetColumn open, DatasetColumn own) =>
        open.Name == own.Name
        && open.Shape.SequenceEqual(own.Shape)
        && (
            open.Kind == own.Kind
            || (open.Kind is ColumnKind.Number && own.Kind is ColumnKind.Integer)
            || (open.Kind is ColumnKind.Integer && own.Kind is ColumnKind.Number)
        );
}
