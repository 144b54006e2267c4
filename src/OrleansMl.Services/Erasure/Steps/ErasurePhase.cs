namespace OrleansMl.Services.Erasure.Steps;

/// <summary>The order of an erasure's steps. Each place is erased after the places that it is computed from.</summary>
internal enum ErasurePhase
{
    Events,
    Predictions,
    Datasets,
    Records,

    /// <summary>The sources are clean, so work that starts from now on cannot read an erased row.</summary>
    SourcesClosed,
    States,
    Files,
    Features,
    Models,
    Results,
    Tables,
}
