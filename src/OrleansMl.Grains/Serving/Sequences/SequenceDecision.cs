using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>How to handle a request of a sequence.</summary>
/// <param name="Move">The effect on the sequence.</param>
/// <param name="Applied">For a retry, the request that was already applied.</param>
internal readonly record struct SequenceDecision(SequenceMove Move, AppliedStep? Applied = null);
