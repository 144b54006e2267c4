using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Devices.Inputs;

/// <summary>Converts one column of raw examples to graph inputs. Thread-safe.</summary>
internal abstract class Column(string name, string tensor, string datatype)
{
    public string Name => name;

    /// <summary>The graph inputs that the column feeds.</summary>
    public virtual IEnumerable<string> Tensors => [tensor];

    /// <summary>The columns of an example that it reads.</summary>
    public virtual IReadOnlyList<string> Names => [name];

    /// <summary>Whether the value may be missing, or the column absent.</summary>
    public virtual bool IsOptional => false;

    /// <summary>Whether cells of different lengths can share a batch.</summary>
    public virtual bool IsPadded => false;

    protected TensorElementType Type { get; } = Elements.ParseType(datatype);

    /// <summary>Stacks cells of equal shape into one tensor.</summary>
    public static OrtValue Stack(TensorElementType type, Cell[] cells)
    {
        long[] shape = [cells.Length, .. cells[0].Shape];
        if (type is TensorElementType.String)
        {
            var strings = OrtValue.CreateTensorWithEmptyStrings(
                OrtAllocator.DefaultInstance,
                shape
            );
            foreach (var (index, text) in cells.SelectMany(cell => cell.Strings!).Index())
                strings.StringTensorSetElementAt(text.AsSpan(), index);
            return strings;
        }

        var batch = OrtValue.CreateAllocatedTensorValue(OrtAllocator.DefaultInstance, type, shape);
        var data = batch.GetTensorMutableRawData();
        for (var row = 0; row < cells.Length; row++)
            cells[row].Data.Span.CopyTo(data[(row * cells[0].Data.Length)..]);
        return batch;
    }

    /// <summary>Encodes an example's value. A <see cref="Cell"/> from an earlier call is returned as it is.</summary>
    /// <exception cref="InvalidInputException">The value does not fit the model.</exception>
    public Cell Encode(IReadOnlyDictionary<string, object?>? example, int index)
    {
        if (example is null)
            throw new InvalidInputException(Invariant($"Example {index} is null."));

        if (!example.TryGetValue(name, out var value) && !IsOptional)
            throw new InvalidInputException(
                Invariant(
                    $"Example {index} has no column '{name}'. Its columns are: {string.Join(", ", example.Keys)}."
                )
            );

        try
        {
            return value as Cell ?? EncodeExample(example, RawValue.Unwrap(value));
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                Invariant($"Example {index}, column '{name}': {error.Message}"),
                error
            );
        }
    }

    /// <summary>Whether the column reads this string as text or as a class.</summary>
    public virtual bool Accepts(string word) => Type is TensorElementType.String;

    /// <summary>Creates one of <see cref="Tensors"/> for a batch.</summary>
    public virtual OrtValue CreateTensor(string tensorName, Cell[] cells) => Stack(Type, cells);

    /// <summary>Returns the column as the inference graph reads it.</summary>
    public virtual Column ForPrediction() => this;

    protected abstract Cell Encode(object? value);

    /// <summary>Encodes an example whose value in this column is known.</summary>
    protected virtual Cell EncodeExample(
        IReadOnlyDictionary<string, object?> example,
        object? value
    ) => Encode(value);
}
