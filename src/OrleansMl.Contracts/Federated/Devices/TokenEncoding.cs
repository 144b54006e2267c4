namespace OrleansMl.Contracts.Federated;

/// <summary>How the raw columns of an example become a task's tokens and their labels. The cluster and devices follow the same description.</summary>
public sealed record TokenEncoding
{
    /// <summary>
    /// The <see cref="Type"/> for next-token prediction, whose columns are a text, or a prompt and a completion. The tokens are the tokenizer's
    /// leading special tokens, each column tokenized on its own, and <see cref="EndId"/>, truncated at the end. A token's label is its own
    /// ID, except for the leading special tokens and the prompt.
    /// </summary>
    public const string CausalLmType = "causal_lm";

    /// <summary>The label of a token that the loss ignores, such as padding.</summary>
    public const int IgnoredLabel = -100;

    /// <summary>The task.</summary>
    public required string Type { get; init; }

    /// <summary>The columns that are read, in the order that the task defines.</summary>
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>For <see cref="CausalLmType"/>: the token that ends every example, if the model has one.</summary>
    public int? EndId { get; init; }
}
