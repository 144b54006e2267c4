using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Maps a model's outputs to rows. The mapping is checked once against a model version's signature, and compiled once per row type.</summary>
internal sealed class OutputMapping<TRow>
{
    private readonly (TypedProperty Property, string Output)[] _outputs;
    private readonly Func<OutputColumn[], int, TRow> _make;

    /// <exception cref="InvalidInputException">
    /// The row type does not match the model's signature. The error message names the property, what was expected and what was found.
    /// </exception>
    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's properties and constructors.")]
    public OutputMapping(ModelDescription model)
    {
        var outputs = new List<(TypedProperty, string)>();
        foreach (var property in TypedProperty.Of(typeof(TRow), model.Outputs))
        {
            var tensor = property.Fit(model, model.Outputs, "output", "returns");
            outputs.Add((property, tensor.Name));
        }
        _outputs = [.. outputs];
        _make = CompileFactory([.. outputs.Select(output => output.Item1)]);
    }

    /// <summary>The names of the model outputs to request.</summary>
    public IReadOnlyList<string> Outputs => [.. _outputs.Select(o => o.Output).Distinct()];

    /// <summary>Builds the output rows from a response.</summary>
    /// <exception cref="InvalidOperationException">An output does not match the model's signature.</exception>
    [RequiresDynamicCode("Constructs generic types from the property types at run time.")]
    public IReadOnlyList<TRow> Make(InferenceResponse response, int rows)
    {
        var columns = new OutputColumn[_outputs.Length];
        for (var i = 0; i < columns.Length; i++)
        {
            var (property, name) = _outputs[i];
            var tensor = response.Outputs.FirstOrDefault(o => o.Name == name)
                ?? throw new InvalidOperationException(
                    Invariant(
                        $"The model '{response.Model}@{response.Version}' returned no output '{name}' for the property {property.Place}."
                    )
                );
            columns[i] = (OutputColumn)
                Activator.CreateInstance(
                    typeof(OutputColumn<>).MakeGenericType(property.Type),
                    property
                )!;
            columns[i].Read(tensor, rows);
        }
        var made = new TRow[rows];
        for (var i = 0; i < rows; i++)
            made[i] = _make(columns, i);
        return made;
    }

    [RequiresDynamicCode("Compiles access to properties.")]
    [RequiresUnreferencedCode("Reads a type's constructors.")]
    private static Func<OutputColumn[], int, TRow> CompileFactory(
        IReadOnlyList<TypedProperty> properties
    )
    {
        var columns = Expression.Parameter(typeof(OutputColumn[]));
        var row = Expression.Parameter(typeof(int));
        // Use the constructor with the most parameters that all match properties; set the remaining properties afterwards.
        var constructor = typeof(TRow)
            .GetConstructors()
            .Where(c => c.GetParameters().All(p => IndexOf(properties, p) >= 0))
            .MaxBy(c => c.GetParameters().Length);
        if (constructor is null && !typeof(TRow).IsValueType)
            throw new InvalidInputException(
                $"{typeof(TRow).Name} has no usable public constructor. Each constructor parameter must match a property that maps to a model output."
            );
        var parameters = constructor?.GetParameters() ?? [];
        var made = constructor is null
            ? Expression.New(typeof(TRow))
            : Expression.New(constructor, parameters.Select(p => Value(IndexOf(properties, p))));
        var set = new List<MemberBinding>();
        for (var i = 0; i < properties.Count; i++)
        {
            if (parameters.Any(p => IndexOf(properties, p) == i))
                continue;
            if (properties[i].Property is PropertyInfo { CanWrite: false })
                throw new InvalidInputException(
                    $"{properties[i].Place} can't be set: add an 'init' accessor or a constructor parameter, or exclude it with [Tensor(Ignore = true)]."
                );
            set.Add(Expression.Bind(properties[i].Property, Value(i)));
        }
        return Expression
            .Lambda<Func<OutputColumn[], int, TRow>>(Expression.MemberInit(made, set), columns, row)
            .Compile();

        Expression Value(int index) =>
            Expression.ArrayIndex(
                Expression.Property(
                    Expression.Convert(
                        Expression.ArrayIndex(columns, Expression.Constant(index)),
                        typeof(OutputColumn<>).MakeGenericType(properties[index].Type)
                    ),
                    "Values"
                ),
                row
            );
    }

    private static int IndexOf(IReadOnlyList<TypedProperty> properties, ParameterInfo parameter)
    {
        for (var i = 0; i < properties.Count; i++)
        {
            if (
                string.Equals(
                    properties[i].Property.Name,
                    parameter.Name,
                    StringComparison.OrdinalIgnoreCase
                )
                && properties[i].Type == parameter.ParameterType
            )
                return i;
        }
        return -1;
    }
}
