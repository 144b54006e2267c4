namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The format of an event's payload.</summary>
public enum EventInputFormat
{
    /// <summary>
    /// Each event holds one example, in the same form as an element of <c>instances</c> in a <c>/predict</c> request. Events in this
    /// format are scored in batches.
    /// </summary>
    Instance,

    /// <summary>Each event holds the complete body of a <c>/predict</c> request: <c>{"instances":[…]}</c>.</summary>
    Instances,

    /// <summary>Each event holds an inference request in the format of the Open Inference Protocol.</summary>
    V2,
}
