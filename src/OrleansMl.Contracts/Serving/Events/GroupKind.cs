namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The kind of consumer in a group.</summary>
public enum GroupKind
{
    /// <summary>External programs fetch and acknowledge events.</summary>
    Consumer,

    /// <summary>The cluster scores each event with a model.</summary>
    Subscription,

    /// <summary>The cluster forwards events to an external message broker.</summary>
    Bridge,

    /// <summary>
    /// The cluster imports an external broker's messages into a topic. The group's position records how far the cluster has read in the
    /// broker's stream.
    /// </summary>
    Source,

    /// <summary>The cluster runs a flow (a workflow) for each event.</summary>
    Flow,
}
