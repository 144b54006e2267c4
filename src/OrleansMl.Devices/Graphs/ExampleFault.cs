using OrleansMl.Contracts;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>The first reason why an example does not fit a model.</summary>
/// <param name="Message">The error for the app.</param>
/// <param name="Column">The column at fault.</param>
/// <param name="IsAbsent">Whether the example lacks the column.</param>
/// <param name="IsMissing">Whether it lacks the column or its value.</param>
internal sealed record ExampleFault(string Message, string Column, bool IsAbsent, bool IsMissing)
{
    /// <summary>Encodes an example until a column fails, and adds the encoded values to <paramref name="cells"/>.</summary>
    public static ExampleFault? Find(
        GraphModel model,
        IReadOnlyDictionary<string, object?>? example,
        int index,
        List<Cell>? cells = null
    )
    {
        foreach (var column in model.Columns)
        {
            try
            {
                var cell = column.Encode(example, index);
                cells?.Add(cell);
            }
            catch (InvalidInputException error)
            {
                var absent = column.Names.FirstOrDefault(name =>
                    example?.ContainsKey(name) is not true
                );
                var value = RawValue.Unwrap(example?.GetValueOrDefault(absent ?? column.Name));
                return new ExampleFault(
                    error.Message,
                    absent ?? column.Name,
                    absent is not null,
                    value is null or double.NaN or float.NaN
                );
            }
        }
        return null;
    }
}
