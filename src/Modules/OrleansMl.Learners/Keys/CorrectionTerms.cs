using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Learners.Keys;

/// <summary>
/// The terms of a key's linear correction: an offset, the shared prediction, the numeric inputs and the values of small categories.
/// Dates are left out, because a trend would be extrapolated.
/// </summary>
internal sealed class CorrectionTerms
{
    /// <summary>The terms before the inputs: the offset and the shared prediction.</summary>
    public const int Fixed = 2;

    public const string SharedName = "shared prediction";

    // A key's state grows with the square of the terms, and the time per event with their cube.
    private const int MaxTerms = 26;
    private const int MaxCategories = 12;

    private readonly List<Source> _sources = [];
    private readonly List<string> _names = ["offset", SharedName];

    public CorrectionTerms(ModelSignature signature, string keyField)
    {
        var inputs = signature
            .Inputs.Where(input =>
                !input.Optional && input.Feature is null && input.Kind is not ColumnKind.Date
            )
            .Where(input => !KeyFields.Include(keyField, input.Column ?? input.Name))
            .DistinctBy(input => input.Column ?? input.Name)
            .OrderBy(input => input.Values.Count);
        foreach (var input in inputs)
        {
            var name = input.Column ?? input.Name;
            if (input.Values.Count is > 1 and <= MaxCategories)
                AddCategories(input, name);
            else if (
                input.Values.Count == 0
                && input.Datatype != "BYTES"
                && input.Shape is [_] or [_, > 0 and < MaxTerms]
            )
                AddNumbers(input, name);
        }
    }

    public IReadOnlyList<string> Names => _names;

    public int Count => _names.Count;

    /// <summary>Returns <see cref="Count"/> values per row. The first <see cref="Fixed"/> are left to the caller, and NaN is missing.</summary>
    public double[] Read(IReadOnlyList<InferenceTensor> inputs, int rows)
    {
        var values = new double[rows * Count];
        foreach (var source in _sources)
        {
            var tensor = inputs.First(input => input.Name == source.Input);
            var data = tensor.Data.Span;
            if (source is { Categories: null, Width: 1 } && tensor.Datatype == "FP32")
            {
                var numbers = MemoryMarshal.Cast<byte, float>(data);
                for (var row = 0; row < rows; row++)
                    values[(row * Count) + source.First] = numbers[row];
                continue;
            }

            var offset = 0;
            for (var row = 0; row < rows; row++)
            {
                var terms = values.AsSpan((row * Count) + source.First, source.Count);
                if (source.Categories is null)
                {
                    for (var i = 0; i < terms.Length; i++)
                        terms[i] = TensorElement.Number(
                            tensor.Datatype,
                            data,
                            (row * source.Width) + i
                        );
                }
                else if (
                    Array.IndexOf(
                        source.Categories,
                        TensorElement.Category(tensor.Datatype, data, row, ref offset)
                    )
                    is >= 0
                        and var index
                )
                    terms[index] = 1;
            }
        }
        return values;
    }

    /// <summary>Returns the terms that hold an input's numbers; null unless all of them are terms.</summary>
    public IEnumerable<int>? FindNumbers(string input) =>
        _sources.Find(source => source.Input == input) is { Categories: null } found
        && found.Count == found.Width
            ? Enumerable.Range(found.First, found.Count)
            : null;

    private void AddNumbers(TensorSignature input, string name)
    {
        var width = input.Shape is [_, var length] ? (int)length : 1;
        var count = Math.Min(width, MaxTerms - Count);
        if (count == 0)
            return;

        _sources.Add(new(input.Name, Count, count, width, Categories: null));
        _names.AddRange(
            Enumerable
                .Range(0, count)
                .Select(i => input.Columns?[i] ?? (width == 1 ? name : $"{name}[{i}]"))
        );
    }

    private void AddCategories(TensorSignature input, string name)
    {
        string[] categories = [.. input.Values.Skip(input.Values.Count == 2 ? 1 : 0)];
        if (Count + categories.Length > MaxTerms)
            return;

        _sources.Add(new(input.Name, Count, categories.Length, Width: 1, categories));
        _names.AddRange(categories.Select(category => $"{name}={category}"));
    }

    private sealed record Source(
        string Input,
        int First,
        int Count,
        int Width,
        string[]? Categories
    );
}
