namespace OrleansMl.Core.Models.Outputs;

/// <summary>The meaning of a model's output.</summary>
public enum OutputKind
{
    /// <summary>A tensor without companions: a number, a label, unnamed scores or an embedding.</summary>
    Plain,

    /// <summary>A boolean with the probability of true.</summary>
    Binary,

    /// <summary>A class with one probability per class.</summary>
    Category,

    /// <summary>A tensor that accompanies the predictions and is not one of them, such as a fine-tuned graph's logits.</summary>
    Auxiliary,
}
