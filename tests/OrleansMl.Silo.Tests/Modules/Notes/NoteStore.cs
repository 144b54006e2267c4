using System.Collections.Concurrent;

namespace OrleansMl.Silo.Tests.Modules.Notes;

internal sealed class NoteStore
{
    public ConcurrentDictionary<string, string> Texts { get; } = new();
}
