using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Maps rows to a model's inputs. The mapping is checked once against a model version's signature, and compiled once per row type.</summary>
internal sealed class InputMapping<TRow>
{
    private readonly ModelDescription _model;
    private readonly InputColumn<TRow>[] _columns;

    /// <exception cref="InvalidInputException">
    /// The row type does not match the model's signature. The error message names the property, what was expected and what was found.
    /// </exception>
    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    public InputMapping(ModelDescription model)
    {
        _model = model;
        var name = $"'{model.Model}@{model.Version}'";
        var columns = new List<InputColumn<TRow>>();
        var taken = new HashSet<string>(StringComparer.Ordinal);
        foreach (
            var property in TypedProperty.Of(typeof(TRow)).Select(p => p.ForInputs(model.Inputs))
        )
        {
            var tensor = property.Fit(model, model.Inputs, "input", "takes");
            if (!taken.Add(tensor.Name))
                throw new InvalidInputException(
                    $"Two properties map to the input '{tensor.Name}' of the model {name}. One of them is {property.Place}. Map only one property to each input."
                );
            columns.Add(
                (InputColumn<TRow>)
                    Activator.CreateInstance(
                        typeof(InputColumn<,>).MakeGenericType(
                            typeof(TRow),
                            property.Property.PropertyType
                        ),
                        property,
                        Getter(property),
                        tensor
                    )!
            );
        }
        if (model.Inputs.FirstOrDefault(input => !taken.Contains(input.Name)) is { } missing)
            throw new InvalidInputException(
                $"The type {typeof(TRow).Name} has no property for the input {ModelText.Of(missing)}, which the model {name} requires."
            );
        _columns = [.. columns];
    }

    /// <summary>Builds the input tensors from rows.</summary>
    /// <exception cref="InvalidInputException">A row's values do not form a valid row of an input tensor.</exception>
    public IReadOnlyList<InferenceTensor> Make(IReadOnlyList<TRow> rows)
    {
        foreach (var input in _model.Inputs)
        {
            var max = input.Shape.Count == 0 ? 1 : input.Shape[0];
            if (max >= 0 && rows.Count != max)
                throw new InvalidInputException(
                    $"'{_model.Model}@{_model.Version}' requires exactly {max} {(max == 1 ? "row" : "rows")} per request, but the request has {rows.Count}. The required row count is fixed by the shape of the model's input {ModelText.Of(input)}."
                );
        }
        return [.. _columns.Select(column => column.Make(rows))];
    }

    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties.")]
    private static Delegate Getter(TypedProperty property)
    {
        var row = Expression.Parameter(typeof(TRow));
        return Expression.Lambda(Expression.Property(row, property.Property), row).Compile();
    }
}
