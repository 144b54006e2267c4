using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Typed;

/// <summary>Chooses the members of a class that are uploaded for training, and says why it leaves out the others.</summary>
internal sealed class TrainingColumns<TRow>
{
    private readonly List<RowMember> _columns = [];
    private readonly List<RowMember> _key;
    private readonly UnknownLabels<TRow> _unknown;

    /// <param name="label">The predicted member; null for a task without labels.</param>
    /// <param name="only">The members that a task reads besides the label; null for all that can be inputs.</param>
    /// <param name="joined">The columns that the joins in <c>Yaml</c> need.</param>
    /// <exception cref="InvalidInputException">The label is ignored, or a member that the task reads cannot be used.</exception>
    public TrainingColumns(
        RowMember? label,
        TrainingOptions<TRow> options,
        IReadOnlyList<RowMember>? only = null,
        IReadOnlySet<string>? joined = null
    )
    {
        Label = label;
        Options = options with { Splits = ToColumns(options.Splits) ?? SplitByQuery(options.Yaml) };
        var ignored = options.Ignore.Select(RowType.Select).ToList();
        if (label is not null && ignored.Exists(member => member.Name == label.Name))
            throw new InvalidInputException(
                $"{label.Place} is the label, so it cannot be ignored."
            );

        Roles = ColumnRoles.Of(label, options);
        _unknown = new(label, options);
        Windows = WindowPlan.Of(
            label,
            options with
            {
                Windows = _unknown.Filter(options.Windows, Notes),
            },
            Roles
        );
        HashSet<string> needed =
        [
            .. joined ?? new HashSet<string>(),
            .. Roles
                .Kept.Concat(Windows?.Windows.Select(window => window.By) ?? [])
                .Append(Roles.Time)
                .OfType<RowMember>()
                .Select(member => member.Column),
        ];
        _key = FindKey(label);
        var readers = label is null ? null : new MemberReaders(label);
        foreach (var member in RowType.FlatMembersOf(typeof(TRow)))
        {
            var selected = only?.FirstOrDefault(other => other.Name == member.Name);
            if (member.Name == label?.Name)
                _columns.Add(AsLabel(label));
            else if (selected is not null)
                _columns.Add(Require(selected, readers));
            else if (only is not null)
                Notes.Add($"{member.Place} is left out, because no option names it.");
            else if (member.Name == Roles.Weight?.Name || member.Name == Roles.KnownAt?.Name)
                _columns.Add(member);
            else if (!IsIgnored(member) && Choose(member, readers))
                continue;
            else if (
                needed.Contains(member.Column)
                && member.Kind is not null
                && readers?.Contains(member) is not true
            )
                Exclude(member);
        }

        CheckSplits();
        var inputs = _columns.FindAll(column =>
            !Excluded.Contains(column.Column) && column.Name != Roles.KnownAt?.Name
        );
        if (readers is not null && inputs.FindAll(readers.IsSourceComputedFrom) is [_, ..] sources)
            Warn(
                $"The label {label!.Place} is computed from {List(sources)}. Add each one that is unknown at prediction time to Ignore."
            );
        foreach (
            var member in Roles.KnownAt is { } known
                ? ignored.UnionBy([known], each => each.Name)
                : ignored
        )
        {
            if (
                inputs
                    .Where(column => column.Name != label?.Name && column.Name != member.Name)
                    .Where(new MemberReaders(member).Contains)
                    .ToList()
                is [_, ..] derived
            )
                Warn(
                    $"{member.Place} is ignored, but is used to compute {List(derived)}. Add each one that is unknown at prediction time to Ignore."
                );
        }

        bool IsIgnored(RowMember member) =>
            member.Path.Any(step => ignored.Exists(other => other.Name == step.Name));
    }

    /// <summary>The members that are left out or read in a special way, and the warnings.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The warnings among <see cref="Notes"/>.</summary>
    public List<string> Warnings { get; } = [];

    public TrainingOptions<TRow> Options { get; }

    public RowMember? Label { get; }

    public ColumnRoles Roles { get; }

    public WindowPlan? Windows { get; }

    /// <summary>The columns that are uploaded, but are no inputs.</summary>
    public List<string> Excluded { get; } = [];

    public DatasetImportOptions Import =>
        new()
        {
            Splits = Options.Splits,
            ColumnKinds = _columns
                .Where(column => column.Kind is not ColumnKind.Vector)
                .Select(column => (column.Column, column.Kind!.Value))
                .Concat(
                    Options.Rule is null ? [] : [(RetrainingPolicy.RuleColumn, ColumnKind.Text)]
                )
                .ToDictionary(),
        };

    /// <summary>The members that are uploaded.</summary>
    public IReadOnlyList<RowMember> Members => _columns;

    /// <summary>Writes a row as a JSON object.</summary>
    public ReadOnlyMemory<byte> Write(TRow row)
    {
        var values = RowType.Write(row, _columns);
        if (Options.Rule is { } rule)
            values = (byte[])
                [
                    .. values.Span[..^1],
                    .. Encoding.UTF8.GetBytes(
                        $",\"{RetrainingPolicy.RuleColumn}\":{JsonSerializer.Serialize(rule(row))}}}"
                    ),
                ];
        if (_key.Count == 0 || _columns.Count == 0)
            return values;

        return RowKeys.Add(values.Span, RowType.Write(row, _key).Span);
    }

    /// <summary>Returns the members whose values decide a row's split; none if the options split the rows in another way.</summary>
    private List<RowMember> FindKey(RowMember? label) =>
        Options.Splits
            is null
                or { Kind: SplitKind.Hash, StratifyBy: null, Time: null, Group: null, Key: null }
            ?
            [
                .. RowType
                    .FlatMembersOf(typeof(TRow))
                    .Where(member => member.Kind is not null && member.Name != label?.Name)
                    .Where(member =>
                        Roles.Key is null
                            ? EntityConventions.IsKey(member)
                            : member.Name == Roles.Key.Name
                    ),
            ]
            : [];

    // Splits are written with nameof, which follows a renamed property while its column stays.
    private SplitPolicy? ToColumns(SplitPolicy? splits)
    {
        return splits is null
            ? null
            : splits with
            {
                Time = ToColumn(splits.Time),
                Group = ToColumn(splits.Group),
                StratifyBy = ToColumn(splits.StratifyBy),
                Column = ToColumn(splits.Column),
                Key = ToColumn(splits.Key),
            };

        string? ToColumn(string? name)
        {
            var members = RowType.FlatMembersOf(typeof(TRow));
            var member = members.FirstOrDefault(each => each.Column == name)
                ?? members.FirstOrDefault(each => each.Name == name);
            return member is null ? name
                : member.Name == Label?.Name ? Label.Column
                : member.Column;
        }
    }

    private static string List(List<RowMember> members) =>
        string.Join(", ", members.Select(member => member.Place));

    // The cluster rejects a ranking whose splits divide a query, as the default splits do.
    private static SplitPolicy? SplitByQuery(string? yaml)
    {
        var query = Regex
            .Match(
                yaml ?? "",
                """^[^#\n]*\bquery["']?:\s*["']?(?<column>\w+)""",
                RegexOptions.Multiline,
                Regex.InfiniteMatchTimeout
            )
            .Groups["column"]
            .Value;
        return RowType.FlatMembersOf(typeof(TRow)).Any(member => member.Column == query)
            ? new() { Group = query }
            : null;
    }

    private static RowMember Require(RowMember member, MemberReaders? readers) =>
        readers?.Contains(member) is true
            ? throw new InvalidInputException(
                $"{member.Place} is computed from the label, so it cannot be an input."
            )
            : member;

    // Classes are integers or strings, and a search takes only a few integers as classes.
    private RowMember AsLabel(RowMember label) =>
        TrainingDocument.HasClasses(label, Options)
        && (label.Kind, Options.Kind)
            is
                (ColumnKind.Number, _)
                or
                (ColumnKind.Integer, ModelKind.Auto)
            ? label with
            {
                Kind = ColumnKind.Text,
            }
            : label;

    /// <summary>Makes a member an input, or notes why it is none.</summary>
    private bool Choose(RowMember member, MemberReaders? readers)
    {
        if (FindExclusion(member, readers) is { } reason)
        {
            Notes.Add($"{member.Place} is left out, because {reason}.");
            return false;
        }

        // A group cannot be a floating-point number.
        var isCode =
            (member.Kind is ColumnKind.Number && member.Column == Options.Splits?.Group)
            || (EntityConventions.IsCode(member) && !IsConfigured(member));
        if (isCode)
            Notes.Add(
                $"{member.Place} is read as a category, because it is a foreign key or a code."
            );
        _columns.Add(isCode ? member with { Kind = ColumnKind.Text } : member);
        return true;
    }

    private void Exclude(RowMember member)
    {
        _columns.Add(
            EntityConventions.IsCode(member) ? member with { Kind = ColumnKind.Text } : member
        );
        Excluded.Add(member.Column);

        var own = JoinedViews.ValueOf(Options.Yaml, "input_features").Trim();
        if (
            own is not ("" or ['[' or '-', ..])
            && !own.Contains(member.Column, StringComparison.Ordinal)
        )
            throw new InvalidInputException(
                $"{member.Place} must be uploaded, but must not be an input. Yaml replaces 'input_features', so add 'except: [{member.Column}]' there."
            );
    }

    // The cluster's error would name the keys of an import instead of the properties.
    private void CheckSplits()
    {
        (string Option, string? Column)[] named =
        [
            (nameof(SplitPolicy.Time), Options.Splits?.Time),
            (nameof(SplitPolicy.Group), Options.Splits?.Group),
            (nameof(SplitPolicy.StratifyBy), Options.Splits?.StratifyBy),
            (nameof(SplitPolicy.Column), Options.Splits?.Column),
            (nameof(SplitPolicy.Key), Options.Splits?.Key),
        ];
        foreach (var (option, column) in named)
        {
            var member = _columns.Find(each => each.Column == column);
            var problem = (column, member) switch
            {
                (null or SplitPolicy.TransientKey, _) => null,
                (_, null) =>
                    $"expected a property of {typeof(TRow).Name} that is not left out ({string.Join(", ", _columns.Select(each => each.Column))}), got '{column}'",
                (_, { Kind: ColumnKind.Text or ColumnKind.Boolean or ColumnKind.Vector })
                    when option == nameof(SplitPolicy.Time) =>
                    $"expected a date or a number, but {member.Place} is read as {(member.Kind is ColumnKind.Text ? "text" : $"a {member.Type.Name}")}",
                _ => null,
            };
            if (problem is not null)
                throw new InvalidInputException($"Splits.{option}: {problem}.");
        }
    }

    private string? FindExclusion(RowMember member, MemberReaders? readers) =>
        member switch
        {
            { Kind: null } when RowMember.KindOf(member.Type) is not null =>
                $"another property matches the column '{member.Column}'",
            { Kind: null } => $"its type {member.Type.Name} cannot be a column",
            _ when readers?.Contains(member) is true => "it is computed from the label",
            _ when (EntityConventions.IsKey(member) || member.Name == Roles.Key?.Name)
                    && member.Column != Options.Splits?.Group
                    && member.Column != Options.Splits?.Key => "it is the key",
            { ExcludedBy: { } attribute } when !IsConfigured(member) => $"it has {attribute}",
            _ => IsConfigured(member) ? null : _unknown.FindReason(member),
        };

    /// <summary>Checks whether the options name a member's column. Their author has then decided how it is used.</summary>
    private bool IsConfigured(RowMember member) =>
        (
            Options.Splits is { } splits
            && new[]
            {
                splits.Time,
                splits.Group,
                splits.StratifyBy,
                splits.Column,
                splits.Key,
            }.Contains(member.Column)
        )
        || Regex.IsMatch(
            Options.Yaml ?? "",
            $@"(?<!\w){Regex.Escape(member.Column)}(?!\w)",
            RegexOptions.None,
            Regex.InfiniteMatchTimeout
        );

    private void Warn(string warning)
    {
        Notes.Add(warning);
        Warnings.Add(warning);
    }
}
