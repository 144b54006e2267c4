using OrleansMl.Core.Events;

namespace OrleansMl.Core.Erasure;

/// <summary>Decides what an erasure removes from a topic and its learners. It may be asked about the same item more than once.</summary>
public interface ITopicFilter
{
    bool Removes(LoggedEvent logged);

    bool Removes(LearnedKey key);

    /// <summary>Returns the positions of the events to remove from a key that stays.</summary>
    IReadOnlySet<long> FindEvents(LearnedKey key);
}
