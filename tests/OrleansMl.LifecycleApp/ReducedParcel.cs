namespace OrleansMl.LifecycleApp;

/// <summary>The fourth release removes Floor.</summary>
internal sealed record ReducedParcel(
    string Customer,
    double Distance,
    double Kg,
    double Volume,
    double Price
);
