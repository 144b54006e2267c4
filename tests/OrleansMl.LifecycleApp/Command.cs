using System.Text.Json;
using OrleansMl.Client.Typed;

namespace OrleansMl.LifecycleApp;

/// <summary>A call that one release of the application makes.</summary>
internal sealed record Command(
    string Action,
    int Release,
    JsonElement Rows,
    string? Topic,
    OnlineLearningOptions? Online
);
