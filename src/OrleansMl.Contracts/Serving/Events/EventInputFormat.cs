namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The format of an event's payload.</summary>
public enum EventInputFormat
{
    /// <summary>One example, like an element of <c>instances</c> in <c>/predict</c>. Events are scored in batches.</summary>
    Instance,

    /// <summary>A body of <c>/predict</c>: <c>{"instances":[…]}</c>.</summary>
    Instances,

    /// <summary>A request of the Open Inference Protocol.</summary>
    V2,
}
