namespace OrleansMl.Labeling.Votes;

/// <summary>What happens to rows with neither a vote nor a label from people.</summary>
public enum UnlabeledRows
{
    /// <summary><see cref="Prior"/> if enough labels are known to validate the label model, otherwise <see cref="Drop"/>.</summary>
    Auto,

    /// <summary>They are left out of the labeled dataset.</summary>
    Drop,

    /// <summary>They are kept with empty label columns.</summary>
    Keep,

    /// <summary>They get the label model's probabilities for a row without votes.</summary>
    Prior,
}
