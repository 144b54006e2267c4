using OrleansMl.Architecture.Tests.Planted.One;

namespace OrleansMl.Architecture.Tests.Planted.Two;

/// <summary>Forms a deliberate cycle with <see cref="First"/> for the area rule to detect.</summary>
internal sealed record Second(First? Other);
