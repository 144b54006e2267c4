namespace OrleansMl.Learners.Keys;

/// <summary>The scale on which a correction is added to the shared prediction.</summary>
internal enum Link
{
    Identity,
    Logit,
    Log,
}
