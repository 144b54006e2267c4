namespace OrleansMl.Updates.Tasks;

/// <summary>What happened to an example when it was encoded, so that a run can count it.</summary>
[Flags]
public enum ExampleRemarks
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The token limit cut off some labeled tokens.</summary>
    Truncated = 1,

    /// <summary>No token has a label.</summary>
    Unlabeled = 2,

    /// <summary>A span begins or ends inside a word or on a space.</summary>
    MisalignedSpan = 4,

    /// <summary>The text had its own start or end token, which was not added again.</summary>
    HasMarks = 8,

    /// <summary>The tokenizer put a space between a prompt and a completion that would have formed one word.</summary>
    SpaceInserted = 16,

    /// <summary>The example is a conversation.</summary>
    Conversation = 32,
}
