namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>A point-in-time read of one shop. An exclusive one is made for a row that is itself an event of the view.</summary>
internal sealed record WindowRead(long Shop, DateTime At, bool IsExclusive);
