using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Maps rows to a model's inputs. The mapping is checked once against a model version's signature, and compiled once per row type.</summary>
internal sealed class InputMapping<TRow>
{
    private const int MaxListed = 10;

    // Each grain may create a predictor, so the class's code is read only once per label.
    private static readonly ConcurrentDictionary<string, HashSet<string>> LabelReaders = new(
        StringComparer.Ordinal
    );

    private readonly ModelDescription _model;
    private readonly RowMember? _label;
    private readonly IReadOnlyList<TensorSignature> _inputs;
    private readonly TensorSignature[] _withFixedRows;
    private readonly InputColumn<TRow>[] _columns;
    private readonly Dictionary<string, RowMember> _members = new(StringComparer.Ordinal);
    private readonly string[] _leaks = [];

    /// <exception cref="InvalidInputException">
    /// The row type does not match the model's signature. The error message names the property, what was expected and what was found.
    /// </exception>
    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    public InputMapping(ModelDescription model, RowMember? label = null)
    {
        _model = model;
        _label = label;
        _inputs = model.Signature?.Inputs ?? model.Inputs;
        _withFixedRows = [.. _inputs.Where(input => input.Shape is not [< 0, ..])];

        var named = new Dictionary<string, RowMember>(StringComparer.Ordinal);
        List<RowMember> others = [];
        foreach (var member in RowType.AllMembersOf(typeof(TRow)))
        {
            var attribute = TypedProperty.FindAttribute(member.Member);
            if (
                member.Path.Any(step =>
                    TypedProperty.FindAttribute(step.Member) is { Ignore: true }
                )
            )
                continue;
            if (attribute?.Name is not { } name || member.Parent is not null)
                others.Add(member);
            else if (!_inputs.Any(input => input.Name == name))
                throw new InvalidInputException(
                    $"The model {Name} has no input '{name}', to which {member.Place} is mapped. The model takes these tensors: {ModelText.Of(_inputs)}."
                );
            else if (!named.TryAdd(name, member))
                throw new InvalidInputException(
                    $"Two properties map to the input '{name}' of the model {Name}. One of them is {member.Place}. Map only one property to each input."
                );
        }

        _columns =
        [
            .. _inputs
                .Select(input => Bind(input, named.GetValueOrDefault(input.Name), others))
                .OfType<InputColumn<TRow>>(),
        ];

        // A version that was trained on such a property keeps serving, with a warning.
        var output = model.Signature?.Outputs is [var first, ..]
            ? first.Column ?? first.Name
            : null;
        if ((label ?? others.Find(member => member.Column == output)) is { } predicted)
            _leaks =
            [
                .. _members
                    .Values.Where(member => ReadersOf(predicted).Contains(member.Name))
                    .Select(member =>
                        $"{member.Place} is computed from the label {predicted.Place}, but {Name} has it as an input, so its predictions are unreliable. Train the model again."
                    ),
            ];
    }

    public IReadOnlyList<TensorSignature> Tensors => _inputs;

    private string Name => Invariant($"'{_model.Model}@{_model.Version}'");

    /// <summary>Checks whether another version would read the tensors that this mapping builds in the same way.</summary>
    public bool Fits(InputMapping<TRow> other) =>
        _inputs.Count == other._inputs.Count
        && _inputs.All(input =>
            other._inputs.Any(same =>
                (same.Name, same.Kind, same.Column) == (input.Name, input.Kind, input.Column)
                && (same.Columns ?? []).SequenceEqual(input.Columns ?? [])
            )
        );

    /// <summary>Returns the member that fills an input, or one column of a packed input; null if there is none.</summary>
    public RowMember? MemberOf(string name) =>
        _members.GetValueOrDefault(name)
        ?? (
            _inputs.FirstOrDefault(input => input.Column == name) is { } renamed
                ? _members.GetValueOrDefault(renamed.Name)
                : null
        );

    /// <summary>Describes the differences between the class and the version that allow predictions, but may make them wrong.</summary>
    public IEnumerable<string> FindWarnings() =>
        _leaks.Concat(_inputs.Select(FindUnknownMembers).OfType<string>());

    /// <summary>Builds the input tensors from rows.</summary>
    /// <exception cref="InvalidInputException">A row's values do not form a valid row of an input tensor.</exception>
    public IReadOnlyList<InferenceTensor> Make(IReadOnlyList<TRow> rows, RowNotes? notes = null)
    {
        // Every column reads the rows, which is faster from an array.
        var array = rows as TRow[] ?? [.. rows];
        for (var row = 0; row < rows.Count; row++)
        {
            if (rows[row] is null)
                throw new InvalidInputException(Invariant($"Row {row} is null."));
            foreach (var leak in _leaks)
                notes?.Add(row, leak, leak);
        }

        foreach (var input in _withFixedRows)
        {
            var max = input.Shape.Count == 0 ? 1 : input.Shape[0];
            if (rows.Count != max)
                throw new InvalidInputException(
                    Invariant(
                        $"'{_model.Model}@{_model.Version}' requires exactly {max} {(max == 1 ? "row" : "rows")} per request, but the request has {rows.Count}. The required row count is fixed by the shape of the model's input {ModelText.Of(input)}."
                    )
                );
        }

        var tensors = new InferenceTensor[_columns.Length];
        for (var i = 0; i < tensors.Length; i++)
            tensors[i] = _columns[i].Make(array, notes);
        return tensors;
    }

    /// <summary>Returns the names of the members that are computed from a label.</summary>
    public static HashSet<string> ReadersOf(RowMember label) =>
        LabelReaders.GetOrAdd(
            label.Name,
            static (_, source) =>
                [
                    .. RowType
                        .AllMembersOf(typeof(TRow))
                        .Where(new MemberReaders(source).Contains)
                        .Select(member => member.Name),
                ],
            label
        );

    private string? FindUnknownMembers(TensorSignature input)
    {
        if (
            input is not { Datatype: "BYTES", Values.Count: > 0 }
            || MemberOf(input.Name) is not { Type.IsEnum: true } member
        )
            return null;

        var known = Vocabulary.Of(input.Values);
        var unknown = Enum.GetValues(member.Type)
            .Cast<object>()
            .Select(Cells.ToText)
            .Where(name => known.IndexOf(name) < 0)
            .ToList();
        return unknown.Count == 0
            ? null
            : $"{member.Place} can be {List(unknown)}, which {Name} did not see in training and treats as unknown. It knows {List(input.Values)}. If you renamed a member, train again or keep its old name with [JsonStringEnumMemberName].";

        static string List(IReadOnlyList<string> names) =>
            string.Join(", ", names.Take(MaxListed).Select(name => $"'{name}'"))
            + (names.Count > MaxListed ? ", …" : "");
    }

    /// <returns>Null for an optional input that the type lacks.</returns>
    private InputColumn<TRow>? Bind(
        TensorSignature input,
        RowMember? member,
        List<RowMember> others
    )
    {
        // An export of ML.NET names its inputs by [ColumnName], even if another property has that name.
        if (input.Kind is null)
            member ??= others.Find(other => other.Alias == input.Name);
        member ??= RowType.Find(others, input.Column ?? input.Name)
            ?? RowType.Find(others, input.Name);
        if (
            input.Columns is { } columns
            && member?.Kind is null
            && TensorTypes.Of(member?.Type ?? typeof(object)) is null
        )
            return new CellColumn<TRow>(
                input,
                [
                    .. columns.Select(column =>
                        RequireInput(column, RowType.Find(others, column), $"the column '{column}'")
                    ),
                ],
                Name
            );
        if (member is null && input.Optional)
            return null;

        member = RequireInput(input.Name, member, $"the input {ModelText.Of(input)}");
        if (member.Kind is not (null or ColumnKind.Vector))
            return new CellColumn<TRow>(input, [member], Name);

        var isConverted =
            member.Parent is not null || TensorTypes.Of(member.Type)?.Datatype != input.Datatype;
        if (
            member.Kind is ColumnKind.Vector
            && isConverted
            && (input.Kind is ColumnKind.Vector || member.IsConverted)
            && input is { Datatype: not "BYTES", Shape.Count: > 1 }
            && input.Shape.Skip(1).All(length => length > 0)
        )
            return new VectorColumn<TRow>(input, member);

        var property = TypedProperty.Of(member.Member, input.Name).ForInputs(_inputs);
        property.Fit(_model, _inputs, "input", "takes");
        return (InputColumn<TRow>)
            Activator.CreateInstance(
                typeof(InputColumn<,>).MakeGenericType(typeof(TRow), property.Type),
                property,
                Getter(member),
                input
            )!;
    }

    private RowMember RequireInput(string name, RowMember? member, string what)
    {
        if (member is null)
            throw new InvalidInputException(
                $"The type {typeof(TRow).Name} has no property for {what}, which the model {Name} requires."
            );

        _members[name] = member;
        return member.Name == _label?.Name
            ? throw new InvalidInputException(
                $"The model {Name} requires {what}, but {member.Place} is the label. Train or export the model without that input."
            )
            : member;
    }

    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    private static Delegate Getter(RowMember member)
    {
        var row = Expression.Parameter(typeof(TRow));
        return Expression
            .Lambda(
                member
                    .Path.Select(step => step.Member)
                    .Aggregate((Expression)row, Expression.MakeMemberAccess),
                row
            )
            .Compile();
    }
}
