namespace OrleansMl.LifecycleApp;

/// <summary>The third release adds Volume.</summary>
internal sealed record ExtendedParcel(
    string Customer,
    double Distance,
    double Kg,
    double Floor,
    double Volume,
    double Price
);
