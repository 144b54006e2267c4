using OrleansMl.Architecture.Tests.Planted.Two;

namespace OrleansMl.Architecture.Tests.Planted.One;

/// <summary>Forms a deliberate cycle with <see cref="Second"/> for the area rule to detect.</summary>
internal sealed record First(Second? Other);
