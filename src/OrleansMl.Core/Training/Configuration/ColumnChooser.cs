using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Infers each column's feature type from dataset statistics. Integers and floats are numbers, booleans are binary (categorical if some are
/// missing), and strings are categories. Constant and nearly unique columns are excluded as uninformative.
/// </summary>
public static class ColumnChooser
{
    /// <summary>The fraction of unique values above which a string column is treated as names or free text, not categories.</summary>
    internal const double OwnShare = 0.9;

    /// <summary>The minimum average number of spaces in free text.</summary>
    private const double RemarkSpaces = 2;

    /// <summary>The minimum mean length of free text in a script without spaces.</summary>
    private const double RemarkCharacters = 8;

    /// <summary>The minimum number of spaces in a value that is a sentence and not a name.</summary>
    private const int SentenceSpaces = 4;

    private const int FewValues = 12;

    /// <summary>Fewer distinct sentences than this may be fixed choices, such as those of a survey.</summary>
    private const int FewSentences = 100;

    /// <summary>Sentences with more rows than this can be learned as categories.</summary>
    private const int MaxRowsPerSentence = 10;

    private static readonly HashSet<string> NamesOfIds =
    [
        "id",
        "ids",
        "uuid",
        "guid",
        "key",
        "index",
        "nr",
        "rownames",
    ];

    /// <summary>Returns one choice per column in schema order, omitting targets and excluded columns.</summary>
    /// <param name="dataset">The dataset, including training statistics.</param>
    /// <param name="without">The columns to skip.</param>
    /// <param name="taken">The names reserved by outputs.</param>
    /// <param name="takesRemarks">Whether free text becomes text inputs and tag lists become tags inputs.</param>
    /// <param name="inherited">Input names by column from the version that a warm start continues.</param>
    /// <param name="keepsConstantNumbers">Whether a number that never varies is an input.</param>
    /// <param name="mayBeId">Whether a column becomes a category if it is an ID that repeats; null: every column does.</param>
    public static IReadOnlyList<ColumnChoice> Choose(
        DatasetManifest dataset,
        IReadOnlyCollection<string> without,
        IEnumerable<string> taken,
        bool takesRemarks = false,
        IReadOnlyDictionary<string, string>? inherited = null,
        bool keepsConstantNumbers = false,
        Func<DatasetColumn, bool>? mayBeId = null
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        var statistics = dataset
            .Statistics.FirstOrDefault(s => s.Split == "train")
            ?.Columns.ToDictionary(c => c.Column);
        var labelParts = ProbabilisticLabels
            .FindAll(dataset, without)
            .SelectMany(labels => labels.Columns)
            .ToHashSet();
        List<ColumnChoice> choices =
        [
            .. dataset
                .Schema.Where(column =>
                    !without.Contains(column.Name) && column.Name != RetrainingPolicy.RuleColumn
                )
                .Select(column =>
                    labelParts.Contains(column.Name)
                        ? new ColumnChoice(column.Name, null, "is part of the label")
                    : dataset.Policy?.Columns.ContainsKey(column.Name) is false
                    && PublicColumns.NeedsDeclaration(column)
                        ? new ColumnChoice(
                            column.Name,
                            null,
                            "has no declared range or values (see privacy.columns)"
                        )
                    : ChooseFor(column)
                ),
        ];

        var names = new FeatureNames(taken).Of(
            [.. choices.Where(choice => choice.Type is not null).Select(choice => choice.Column)],
            inherited
        );
        return choices.ConvertAll(choice =>
            choice.Type is null ? choice : choice with { Name = names[choice.Column] }
        );

        ColumnChoice ChooseFor(DatasetColumn column)
        {
            var train = statistics?.GetValueOrDefault(column.Name);
            var choice = Choose(
                column,
                train,
                takesRemarks,
                inherited?.ContainsKey(column.Name) is true,
                keepsConstantNumbers && column.Kind is ColumnKind.Number or ColumnKind.Integer
            );

            // No held-out row has a group or a time that training has seen.
            return
                column.Name != dataset.Splits.Group
                && column.Name != dataset.Splits.Time
                && mayBeId?.Invoke(column) is not false
                ? RepeatedIds.Revise(choice, column, train)
                : choice;
        }
    }

    /// <summary>Follows each free-text input with a second one, for the n-grams of a column whose first input has an encoder.</summary>
    internal static List<ColumnChoice> AddNgrams(
        IReadOnlyList<ColumnChoice> choices,
        IEnumerable<string> taken
    )
    {
        var names = new FeatureNames([.. taken, .. choices.Select(choice => choice.Name)]);
        return
        [
            .. choices.SelectMany<ColumnChoice, ColumnChoice>(choice =>
                choice.Type is FeatureType.Text
                    ? [choice, choice with { Name = names.Of($"{choice.Name}_ngrams") }]
                    : [choice]
            ),
        ];
    }

    /// <summary>
    /// Returns the choices with which templates, the console's form and automatic searches begin: all usable columns, free text
    /// included, except the group column.
    /// </summary>
    public static IReadOnlyList<ColumnChoice> Suggest(
        DatasetManifest dataset,
        IReadOnlyCollection<string> without,
        IEnumerable<string> taken
    ) =>
        [
            .. Choose(dataset, without, taken, takesRemarks: true)
                .Select(choice =>
                    choice.Column == dataset.Splits.Group
                        ? new ColumnChoice(
                            choice.Column,
                            null,
                            "is the group column, so its values in held-out rows never occur in training"
                        )
                        : choice
                ),
        ];

    private static ColumnChoice Choose(
        DatasetColumn column,
        ColumnStatistics? train,
        bool takesRemarks,
        bool isInherited,
        bool mayBeConstant
    )
    {
        if (train is null || train.Count == 0)
            return Without("is missing in every training row");
        if (!mayBeConstant && IsConstant(column, train))
            return Without(
                train.Missing == 0
                    ? "has the same value in every training row"
                    : "has only one value besides missing values; if being missing is informative, add a boolean column for it"
            );

        // A warm start must not lose the text that its version reads.
        takesRemarks |= isInherited;
        switch (column.Kind)
        {
            case ColumnKind.Text when takesRemarks && TagTexts.IsIn(train):
                return With(FeatureType.Tags, "lists of tags");
            case ColumnKind.Text when takesRemarks && HasOwnValues(train) && HasWords(train):
            case ColumnKind.Text when takesRemarks && IsMostlyUniqueText(train):
            case ColumnKind.Text when takesRemarks && IsUnlistedText(train):
            case ColumnKind.Text when takesRemarks && IsRepeatedText(train):
                return With(FeatureType.Text, "free text");
            case ColumnKind.Text when HasOwnValues(train):
            case ColumnKind.Text when !isInherited && HasOwnUnlistedValues(train):
                return Without("has a unique value in nearly every row, like a name or free text");
            case ColumnKind.Integer when IsIdentifier(column.Name, train):
                return Without("has a unique number in every row, like an ID");
            case ColumnKind.Integer:
                return With(
                    FeatureType.Number,
                    !train.ValuesTruncated && train.Values.Count is > 2 and <= FewValues
                        ? $"{train.Values.Count} distinct values; use type: category if they are codes"
                        : ""
                );
            case ColumnKind.ImageFile:
                return With(FeatureType.Image, "");
            case ColumnKind.Boolean:
                return train.Missing > 0
                    ? With(
                        FeatureType.Category,
                        $"true, false, or missing in {Count(train.Missing)} {(train.Missing == 1 ? "row" : "rows")}"
                    )
                    : With(FeatureType.Binary, "");
            case ColumnKind.Text:
                return With(
                    FeatureType.Category,
                    train.ValuesTruncated
                        ? "many distinct values"
                        : $"{Count(train.Values.Count)} distinct values"
                );
            default:
                return Enum.TryParse<FeatureType>($"{column.Kind}", out var type)
                    ? With(type, "")
                    : Without($"has the unsupported type {column.Kind}");
        }

        ColumnChoice With(FeatureType type, string remark) => new(column.Name, type, remark);

        ColumnChoice Without(string reason) => new(column.Name, null, reason);
    }

    // Missingness is informative in an otherwise constant string or boolean column. Missing numbers are imputed, so it is lost there.
    private static bool IsConstant(DatasetColumn column, ColumnStatistics train) =>
        column.Kind switch
        {
            ColumnKind.Text or ColumnKind.Boolean => train.Missing == 0
                && !train.ValuesTruncated
                && train.Values.Count == 1,
            ColumnKind.Image or ColumnKind.ImageFile or ColumnKind.Vector or ColumnKind.Tensor =>
                false,
            _ => train.Minimum is { } least && least == train.Maximum,
        };

    internal static bool HasOwnValues(ColumnStatistics train) =>
        train.ValuesTruncated
            // Only the most frequent are known.
            ? train.Values.Sum(v => v.Count) < (1 - OwnShare) * train.Count
            : train.Values.Count > OwnShare * train.Count;

    /// <summary>One long value truncates the list of even a small table. If that list ends with unique values, the omitted ones are no more frequent.</summary>
    private static bool HasOwnUnlistedValues(ColumnStatistics train) =>
        train is { ValuesTruncated: true, Values: [.., { Count: 1 }] }
        && train.Values.Sum(value => value.Count - 1) < (1 - OwnShare) * train.Count;

    /// <summary>Returns whether there are many rare sentences, although rows are duplicated or most hold a placeholder such as "none".</summary>
    private static bool IsRepeatedText(ColumnStatistics train) =>
        train.Values.Count >= FewSentences
        && 2
            * train.Values.Count(value =>
                value.Count <= MaxRowsPerSentence && IsSentence(value.Value)
            )
            > train.Values.Count;

    /// <summary>Returns whether most rows have a sentence of their own. A truncated list shows this only if it reaches the rare values.</summary>
    private static bool IsMostlyUniqueText(ColumnStatistics train) =>
        train.Values.Count > FewValues
        && train.Values.Any(value => value.Count == 1)
        && 2 * train.Values.Where(value => value.Count > 1).Sum(value => value.Count) < train.Count
        && (
            HasWords(train)
            || train.Values.Average(value => value.Value.Count(IsWrittenWithoutSpaces))
                >= RemarkCharacters
        );

    /// <summary>
    /// Returns whether the statistics omit most rows because these are long or varied sentences. The listed values are then the
    /// shortest or the most common ones, such as "Great!", so a few sentences among them are enough.
    /// </summary>
    private static bool IsUnlistedText(ColumnStatistics train) =>
        train.ValuesTruncated
        && 2 * train.Values.Sum(value => value.Count) < train.Count
        && (
            // A list that was cut short of its limit lacks only values that are too long.
            train.Values.Count < new StatisticsLimits().KeptWhenTruncated
            || 10 * train.Values.Count(value => IsSentence(value.Value)) >= train.Values.Count
        );

    private static bool IsSentence(string text) =>
        text.Count(char.IsWhiteSpace) >= SentenceSpaces
        || text.Count(IsWrittenWithoutSpaces) >= RemarkCharacters;

    /// <summary>Matches Thai, Lao, kana and Han characters.</summary>
    private static bool IsWrittenWithoutSpaces(char letter) =>
        letter is (>= '\u0E00' and <= '\u0EFF') or (>= '\u3040' and <= '\u9FFF');

    /// <summary>Distinguishes free text from names, whose few words do not generalize to other rows.</summary>
    internal static bool HasWords(ColumnStatistics train) =>
        train.Values.Count > 0
        && train.Values.Average(value => value.Value.Count(char.IsWhiteSpace)) >= RemarkSpaces;

    /// <summary>Requires both unique values and an ID-like name, since sequential numbers may be real measurements.</summary>
    private static bool IsIdentifier(string name, ColumnStatistics train) =>
        train.Values is [{ Count: 1 }, ..] && Words(name).Any(NamesOfIds.Contains);

    /// <summary>Returns whether a column of integers has a name such as <c>customer_id</c> or <c>zip</c>, although its values repeat.</summary>
    internal static bool LooksLikeKey(DatasetManifest dataset, string column) =>
        dataset.Schema.Any(each => each.Name == column && each.Kind is ColumnKind.Integer)
        && (column == dataset.Splits.Group || RepeatedIds.IsIdName(column));

    /// <summary>Splits names such as <c>customerID</c> and <c>Customer_Id</c> into customer, id.</summary>
    internal static IEnumerable<string> Words(string name)
    {
        var start = 0;
        for (var i = 1; i <= name.Length; i++)
        {
            var ends =
                i == name.Length
                || !char.IsLetterOrDigit(name[i])
                || (char.IsUpper(name[i]) && !char.IsUpper(name[i - 1]));
            if (!ends)
                continue;
            if (i > start)
                yield return name[start..i].ToLowerInvariant();
            start = i < name.Length && char.IsLetterOrDigit(name[i]) ? i : i + 1;
        }
    }

    private static string Count(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
