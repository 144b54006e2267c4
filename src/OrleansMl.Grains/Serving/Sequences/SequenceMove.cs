using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>The effect of a request on its sequence.</summary>
internal enum SequenceMove
{
    /// <summary>Starts or restarts the sequence.</summary>
    Begin,

    /// <summary>Continues the sequence.</summary>
    Continue,

    /// <summary>Changes nothing, because the request was already applied.</summary>
    Repeat,
}
