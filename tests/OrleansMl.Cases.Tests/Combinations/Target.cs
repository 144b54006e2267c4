namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>One output of a model in the combination test.</summary>
/// <param name="Name">The output's name.</param>
/// <param name="Column">The column with its true values.</param>
/// <param name="IsBinary">Whether it is binary; else a number.</param>
/// <param name="Loss">Its <c>loss</c> key; empty: the default.</param>
internal sealed record Target(string Name, string Column, bool IsBinary, string Loss = "")
{
    /// <summary>The tensor that is compared: the probability, or the predicted number.</summary>
    public string Tensor => ConvertedTensor ?? (IsBinary ? $"{Name}_probability" : Name);

    /// <summary>The name of that tensor in a converter's file. It holds a list whose last element is compared.</summary>
    public string? ConvertedTensor { get; init; }

    /// <summary>Whether the model gives a probability for each of the classes 0 and 1.</summary>
    public bool HasTwoProbabilities => IsBinary && ConvertedTensor is not null;

    /// <summary>The metric that is compared.</summary>
    public string Metric => IsBinary ? "log_loss" : "mae";

    public string Yaml =>
        $"{{ name: {Name}, column: {Column}, type: {(IsBinary ? "binary" : "number")}{(Loss.Length == 0 ? "" : $", loss: {Loss}")} }}";

    /// <summary>Computes <see cref="Metric"/> without any code of the product.</summary>
    public double Score(IEnumerable<double> predictions, IEnumerable<double> truths) =>
        predictions
            .Zip(truths, (p, truth) =>
                IsBinary ? -Math.Log(truth == 1 ? p : 1 - p) : Math.Abs(p - truth)
            )
            .Average();
}
