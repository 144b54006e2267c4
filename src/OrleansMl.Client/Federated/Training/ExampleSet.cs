using static System.FormattableString;

namespace OrleansMl.Client.Federated.Training;

/// <summary>A device's own training examples, which are held in memory.</summary>
public sealed class ExampleSet
{
    private readonly ReadOnlyMemory<float> _inputs;
    private readonly ReadOnlyMemory<int> _classes;
    private readonly ReadOnlyMemory<float> _targets;

    /// <summary>Creates a set of classification examples.</summary>
    /// <param name="inputs">
    /// The input values, with the shape [examples, <paramref name="width"/>]. Pass raw values as the model's input expects them, such as
    /// pixels from 0 to 255.
    /// </param>
    /// <param name="width">The number of input values per example.</param>
    /// <param name="classes">The zero-based class index of each example.</param>
    /// <exception cref="ArgumentException">The lengths of the arrays do not match each other or the given dimensions.</exception>
    public ExampleSet(ReadOnlyMemory<float> inputs, int width, ReadOnlyMemory<int> classes)
        : this(inputs, width, classes.Length) => _classes = classes;

    /// <summary>Creates a set of regression examples.</summary>
    /// <param name="inputs">The raw input values, with the shape [examples, <paramref name="width"/>].</param>
    /// <param name="width">The number of input values per example.</param>
    /// <param name="targets">The target values, with the shape [examples, <paramref name="outputs"/>].</param>
    /// <param name="outputs">The number of model outputs.</param>
    /// <exception cref="ArgumentException">The lengths of the arrays do not match each other or the given dimensions.</exception>
    public ExampleSet(
        ReadOnlyMemory<float> inputs,
        int width,
        ReadOnlyMemory<float> targets,
        int outputs
    )
        : this(inputs, width, targets.Length / Math.Max(1, outputs))
    {
        if (outputs < 1 || targets.Length % outputs != 0)
            throw new ArgumentException(
                Invariant(
                    $"The number of target values ({targets.Length}) is not a multiple of the number of outputs ({outputs})."
                ),
                nameof(targets)
            );
        _targets = targets;
        Outputs = outputs;
    }

    private ExampleSet(ReadOnlyMemory<float> inputs, int width, int count)
    {
        if (width < 1 || count < 1 || inputs.Length != (long)width * count)
            throw new ArgumentException(
                Invariant(
                    $"Expected {(long)width * count} input values ({count} examples with {width} values each), got {inputs.Length}."
                ),
                nameof(inputs)
            );
        _inputs = inputs;
        Width = width;
        Count = count;
    }

    /// <summary>The number of examples, at least 1.</summary>
    public int Count { get; }

    /// <summary>The number of input values per example.</summary>
    public int Width { get; }

    /// <summary>The number of target values per example, or 0 for a classification set.</summary>
    public int Outputs { get; }

    /// <summary>Returns an example's raw input values.</summary>
    public ReadOnlySpan<float> InputsOf(int example) => _inputs.Span.Slice(example * Width, Width);

    /// <summary>Returns an example's class index.</summary>
    public int ClassOf(int example) => _classes.Span[example];

    /// <summary>Returns an example's target values.</summary>
    public ReadOnlySpan<float> TargetsOf(int example) =>
        _targets.Span.Slice(example * Outputs, Outputs);
}
