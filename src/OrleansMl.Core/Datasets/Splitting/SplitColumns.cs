using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>The rules for time and group columns.</summary>
public static class SplitColumns
{
    /// <summary>Returns whether the time or group column decides the splits. Splits given by the source take precedence.</summary>
    public static bool DecideSplits(SplitPolicy policy) =>
        policy is { Kind: not SplitKind.Given } && (policy.Time ?? policy.Group) is not null;

    /// <summary>Returns whether a row's own time decides its split.</summary>
    public static bool IsByTimeAlone(SplitPolicy policy) =>
        DecideSplits(policy) && policy.Group is null;

    /// <summary>Returns why a column cannot be a time column, or null if it can.</summary>
    public static string? FindTimeProblem(IReadOnlyList<DatasetColumn> schema, string name) =>
        schema.FirstOrDefault(column => column.Name == name)?.Kind switch
        {
            null => NoColumn(schema, name),
            ColumnKind.Date or ColumnKind.Integer or ColumnKind.Number => null,
            var kind =>
                $"expected dates or numbers in the time column '{name}', got {kind}. If it holds dates, import it with --column {name}=date.",
        };

    /// <summary>Returns why a column cannot be a group column, or null if it can.</summary>
    public static string? FindGroupProblem(IReadOnlyList<DatasetColumn> schema, string name) =>
        FindIdentifierProblem(schema, name, "group");

    private static string? FindIdentifierProblem(
        IReadOnlyList<DatasetColumn> schema,
        string name,
        string role
    ) =>
        schema.FirstOrDefault(column => column.Name == name)?.Kind switch
        {
            null => NoColumn(schema, name),
            ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor =>
                $"expected identifiers in the {role} column '{name}', got images or vectors.",
            _ => null,
        };

    /// <summary>Rejects a policy whose time or group column does not fit a schema.</summary>
    /// <exception cref="InvalidInputException">A column is missing or has the wrong kind.</exception>
    public static void Check(SplitPolicy policy, IReadOnlyList<DatasetColumn> schema)
    {
        ArgumentNullException.ThrowIfNull(policy);
        if (policy.Time is { } time && FindTimeProblem(schema, time) is { } timeProblem)
            throw new InvalidInputException($"splits.time: {timeProblem}");
        if (policy.Group is { } group && FindGroupProblem(schema, group) is { } groupProblem)
            throw new InvalidInputException($"splits.group: {groupProblem}");
        if (
            policy.Key is { } key and not SplitPolicy.TransientKey
            && FindIdentifierProblem(schema, key, "key") is { } keyProblem
        )
            throw new InvalidInputException($"splits.key: {keyProblem}");
    }

    /// <summary>Returns the policy that an import uses. An append keeps its parent's time and group columns and boundaries.</summary>
    /// <exception cref="InvalidInputException">An append would change how such a dataset is split.</exception>
    public static SplitPolicy Resolve(SplitPolicy requested, DatasetManifest? parent)
    {
        ArgumentNullException.ThrowIfNull(requested);
        var own = WithoutComputed(requested);
        if (parent?.Splits is not { } kept)
            return own;
        if ((kept.Time ?? kept.Group ?? own.Time ?? own.Group) is null)
            return own with { SpreadsRepeats = kept.SpreadsRepeats };

        var namesColumnsOnly =
            own == new SplitPolicy { Time = own.Time, Group = own.Group }
            && (own.Time ?? kept.Time) == kept.Time
            && (own.Group ?? kept.Group) == kept.Group;
        if (namesColumnsOnly || own == WithoutComputed(kept))
            return kept;
        throw new InvalidInputException(
            $"splits: an append cannot change how {parent.Id} is split. Current split: {Describe(kept)}. Requested split: {Describe(own)}. Omit the split options, or import all rows again."
        );
    }

    /// <summary>Returns a warning if an append replaces its parent's split options; otherwise null.</summary>
    /// <param name="resolved">The result of <see cref="Resolve"/>.</param>
    /// <param name="parent">The version that rows are appended to; null for an import.</param>
    public static string? DescribeChange(SplitPolicy resolved, DatasetManifest? parent)
    {
        ArgumentNullException.ThrowIfNull(resolved);
        if (parent is null || WithoutComputed(resolved) == WithoutComputed(parent.Splits))
            return null;
        return $"warning: this append changes the split options of {parent.Id} from ({DescribeFully(parent.Splits)}) to ({DescribeFully(resolved)}). Existing rows stay in their splits. The appended rows and later appends use the new options, so a copy of a training row can end up in the test split. To keep a dataset's split options, omit them when you append.";

        static string DescribeFully(SplitPolicy policy) =>
            FormattableString.Invariant(
                $"{Describe(policy)}, validation {policy.Validation}, test {policy.Test}"
            )
            + (policy.StratifyBy is null ? "" : $", stratified by '{policy.StratifyBy}'")
            + (policy.Column is null ? "" : $", split column '{policy.Column}'");
    }

    /// <summary>Describes a policy in a few words: <c>time column 'day', group column 'shop'</c>.</summary>
    public static string Describe(SplitPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        List<string> parts = [];
        if (!DecideSplits(policy))
            parts.Add($"{policy.Kind}".ToLowerInvariant());
        if (policy.Time is { } time)
            parts.Add($"time column '{time}'");
        if (policy.Group is { } group)
            parts.Add($"group column '{group}'");
        if (policy.Key is { } key)
            parts.Add(key is SplitPolicy.TransientKey ? "entity key" : $"key column '{key}'");
        if (policy is not { Time: not null, Group: null })
            parts.Add($"seed {policy.Seed}");
        return string.Join(", ", parts);
    }

    private static SplitPolicy WithoutComputed(SplitPolicy policy) =>
        policy with
        {
            TrainUntil = null,
            ValidationUntil = null,
            SpreadsRepeats = false,
            Key = policy.Key is SplitPolicy.TransientKey ? null : policy.Key,
        };

    private static string NoColumn(IReadOnlyList<DatasetColumn> schema, string name) =>
        $"column '{name}' was not found{NearestName.Hint(name, [.. schema.Select(column => column.Name)])}";
}
