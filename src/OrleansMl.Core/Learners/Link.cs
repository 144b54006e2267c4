namespace OrleansMl.Core.Learners;

/// <summary>The scale on which a correction is added to the shared prediction.</summary>
internal enum Link
{
    Identity,
    Logit,
    Log,
}
