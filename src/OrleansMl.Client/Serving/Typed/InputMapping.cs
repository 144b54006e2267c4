using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Maps rows to a model's inputs. The mapping is checked once against a model version's signature, and compiled once per row type.</summary>
internal sealed class InputMapping<TRow>
{
    private readonly ModelDescription _model;
    private readonly RowMember? _label;
    private readonly IReadOnlyList<TensorSignature> _inputs;
    private readonly InputColumn<TRow>[] _columns;

    /// <exception cref="InvalidInputException">
    /// The row type does not match the model's signature. The error message names the property, what was expected and what was found.
    /// </exception>
    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    public InputMapping(ModelDescription model, RowMember? label = null)
    {
        (_model, _label) = (model, label);
        _inputs = model.Signature?.Inputs ?? model.Inputs;

        var named = new Dictionary<string, RowMember>(StringComparer.Ordinal);
        List<RowMember> others = [];
        foreach (var member in RowType.AllMembersOf(typeof(TRow)))
        {
            var attribute = TypedProperty.FindAttribute(member.Member);
            if (attribute is { Ignore: true })
                continue;
            if (attribute?.Name is not { } name)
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
    }

    private string Name => $"'{_model.Model}@{_model.Version}'";

    /// <summary>Checks whether another version would read the tensors that this mapping builds in the same way.</summary>
    public bool Fits(InputMapping<TRow> other) =>
        _inputs.Count == other._inputs.Count
        && _inputs.All(input =>
            other._inputs.Any(same =>
                (same.Name, same.Kind, same.Column) == (input.Name, input.Kind, input.Column)
                && (same.Columns ?? []).SequenceEqual(input.Columns ?? [])
            )
        );

    /// <summary>Builds the input tensors from rows.</summary>
    /// <exception cref="InvalidInputException">A row's values do not form a valid row of an input tensor.</exception>
    public IReadOnlyList<InferenceTensor> Make(IReadOnlyList<TRow> rows)
    {
        for (var i = 0; i < _inputs.Count; i++)
        {
            var input = _inputs[i];
            var max = input.Shape.Count == 0 ? 1 : input.Shape[0];
            if (max >= 0 && rows.Count != max)
                throw new InvalidInputException(
                    $"'{_model.Model}@{_model.Version}' requires exactly {max} {(max == 1 ? "row" : "rows")} per request, but the request has {rows.Count}. The required row count is fixed by the shape of the model's input {ModelText.Of(input)}."
                );
        }

        var tensors = new InferenceTensor[_columns.Length];
        for (var i = 0; i < tensors.Length; i++)
            tensors[i] = _columns[i].Make(rows);
        return tensors;
    }

    /// <returns>Null for an optional input that the type lacks.</returns>
    private InputColumn<TRow>? Bind(
        TensorSignature input,
        RowMember? member,
        List<RowMember> others
    )
    {
        member ??=
            RowType.Find(others, input.Column ?? input.Name) ?? RowType.Find(others, input.Name);
        if (
            input.Columns is { } columns
            && member?.Kind is null or ColumnKind.Vector
            && TensorTypes.Of(member?.Type ?? typeof(object)) is null
        )
            return new CellColumn<TRow>(
                input,
                [
                    .. columns.Select(column =>
                        RequireInput(RowType.Find(others, column), $"the column '{column}'")
                    ),
                ],
                Name
            );
        if (member is null && input.Optional)
            return null;

        member = RequireInput(member, $"the input {ModelText.Of(input)}");
        if (member.Kind is not (null or ColumnKind.Vector))
            return new CellColumn<TRow>(input, [member], Name);

        var property = TypedProperty.Of(member.Member, input.Name).ForInputs(_inputs);
        property.Fit(_model, _inputs, "input", "takes");
        return (InputColumn<TRow>)
            Activator.CreateInstance(
                typeof(InputColumn<,>).MakeGenericType(typeof(TRow), property.Type),
                property,
                Getter(property),
                input
            )!;
    }

    private RowMember RequireInput(RowMember? member, string what)
    {
        if (member is null)
            throw new InvalidInputException(
                $"The type {typeof(TRow).Name} has no property for {what}, which the model {Name} requires."
            );

        return member.Column == _label?.Column
            ? throw new InvalidInputException(
                $"The model {Name} requires {what}, but {member.Place} is the label. Train or export the model without that input."
            )
            : member;
    }

    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    private static Delegate Getter(TypedProperty property)
    {
        var row = Expression.Parameter(typeof(TRow));
        return Expression
            .Lambda(Expression.MakeMemberAccess(row, property.Property), row)
            .Compile();
    }
}
