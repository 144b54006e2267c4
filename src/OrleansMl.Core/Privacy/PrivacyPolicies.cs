using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Privacy;

/// <summary>Reads, validates and applies the policies of private datasets.</summary>
public static class PrivacyPolicies
{
    /// <summary>The name of a split by hash whose treatment of equal rows depended on the other rows.</summary>
    internal const string SplitOfRepeats = "split of repeated rows";

    private const int MaxDeclaredCharacters = 500_000;

    /// <summary>Reads a policy from YAML or JSON.</summary>
    /// <exception cref="InvalidInputException">The document is invalid.</exception>
    public static PrivacyPolicy Parse(string text) =>
        Document.TryRead(
            text,
            new DocumentLimits(),
            (PrivacyPolicy read, DocumentParseContext _) => read,
            out var policy,
            out var errors
        )
            ? policy
            : throw DocumentError.ToExceptionListingAll("privacy policy", errors);

    /// <summary>Validates a policy.</summary>
    /// <param name="schema">The dataset's columns; null if it has no version.</param>
    /// <exception cref="InvalidInputException">The policy is invalid.</exception>
    public static void Check(PrivacyPolicy policy, IReadOnlyList<DatasetColumn>? schema)
    {
        ArgumentNullException.ThrowIfNull(policy);
        if (policy.Epsilon is not (>= 0 and <= 1_000))
            throw new InvalidInputException($"epsilon: expected 0 to 1,000, got {policy.Epsilon}.");
        if (policy.Delta is not (>= 0 and <= 0.1))
            throw new InvalidInputException($"delta: expected 0 to 0.1, got {policy.Delta}.");
        if (policy.Rows is < 2 or > int.MaxValue)
            throw new InvalidInputException(
                $"rows: expected a row count from 2 to {int.MaxValue:N0}, got {policy.Rows}."
            );

        foreach (var (name, column) in policy.Columns)
        {
            if (PublicColumns.FindProblem(name, column, schema) is { } problem)
                throw new InvalidInputException($"columns.{name}: {problem}");
        }

        var values = policy.Columns.Values.SelectMany(column => column.Values).ToList();
        if (
            policy.Columns.Count > PrivacyPolicy.MaxColumns
            || values.Count > PublicColumn.MaxValues
            || values.Concat(policy.Columns.Keys).Sum(text => (long)text.Length)
                > MaxDeclaredCharacters
        )
            throw new InvalidInputException(
                $"columns: the privacy policy is too large. It declares {policy.Columns.Count:N0} columns (limit: {PrivacyPolicy.MaxColumns:N0}) and {values.Count:N0} values (limit: {PublicColumn.MaxValues:N0}). The column names and values together can have at most {MaxDeclaredCharacters:N0} characters. Declare only each column's most frequent values."
            );
    }

    /// <summary>Fills in a policy's row count if it has none.</summary>
    /// <param name="trainingRows">The exact number of training rows.</param>
    public static PrivacyPolicy WithRows(PrivacyPolicy policy, long trainingRows)
    {
        ArgumentNullException.ThrowIfNull(policy);
        var rows = Math.Clamp(RoundCount(trainingRows), 2, int.MaxValue);
        return policy with { Rows = policy.Rows ?? rows };
    }

    /// <summary>Rounds a count to one significant digit.</summary>
    public static long RoundCount(double count)
    {
        var unit = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(1, count))));
        return (long)(Math.Round(count / unit) * unit);
    }

    /// <summary>Returns what everybody may know about a version. It is built from scratch, so members that manifests gain stay hidden.</summary>
    public static DatasetManifest ToPublicView(DatasetManifest manifest, PrivacyPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(manifest);
        ArgumentNullException.ThrowIfNull(policy);
        return new DatasetManifest
        {
            Id = manifest.Id,
            Parent = manifest.Parent,
            CreatedAt = manifest.CreatedAt,
            Schema =
            [
                .. manifest.Schema.Select(column => new DatasetColumn
                {
                    Name = column.Name,
                    Kind = column.Kind,
                    Shape = column.Shape,
                    TruthWords = column.TruthWords,
                    Feature = column.Feature,
                    Nullable = true,
                }),
            ],
            Shards = [],
            Splits = new SplitPolicy
            {
                Kind = manifest.Splits.Kind,
                Validation = manifest.Splits.Validation,
                Test = manifest.Splits.Test,
            },
            Statistics = [],
            // The user chose these options. The others were inferred from the rows.
            Form =
                manifest.Form is { } form
                && (form.Missing, form.KeepWords, form.LastYear) is not (null, null, null)
                    ? new TableOptions
                    {
                        Missing = form.Missing,
                        KeepWords = form.KeepWords,
                        LastYear = form.LastYear,
                    }
                    : null,
            Rows = policy.Rows ?? 0,
            Bytes = 0,
            Policy = policy,
            UncoveredSplit = FindUncoveredSplit(manifest),
        };
    }

    /// <summary>Returns what a model with a privacy guarantee may know about a version of a dataset that is not private.</summary>
    /// <param name="rows">A row count that may be published.</param>
    public static DatasetManifest ToPublicView(DatasetManifest manifest, long? rows) =>
        ToPublicView(manifest, new PrivacyPolicy { Epsilon = 0, Rows = rows });

    /// <summary>Names a version's split method if one added row can move other rows into or out of the training split; otherwise null.</summary>
    public static string? FindUncoveredSplit(DatasetManifest manifest)
    {
        ArgumentNullException.ThrowIfNull(manifest);
        return manifest.UncoveredSplit
            ?? manifest.Splits switch
            {
                { Kind: SplitKind.Given } or { Validation: 0, Test: 0 } => null,
                { Time: not null } => "split by time",
                { Group: not null } => "split by group",
                { StratifyBy: not null } => "stratified split",
                { Kind: SplitKind.Random } => "random split",
                { SpreadsRepeats: true } => SplitOfRepeats,
                _ => null,
            };
    }
}
