namespace OrleansMl.Updates.Numbers;

/// <summary>
/// The transform of Box and Muller (1958), which turns two independent uniform numbers into normal ones. A point of the standard normal
/// distribution in the plane has a uniform angle, and a squared radius that is exponential with mean 2. Each of its coordinates is standard normal.
/// </summary>
public static class BoxMuller
{
    /// <summary>Returns the point's radius for a uniform number in (0, 1].</summary>
    public static double Radius(double uniform) => Math.Sqrt(-2 * Math.Log(uniform));

    /// <summary>Returns the point's first coordinate.</summary>
    /// <param name="forRadius">Uniform in (0, 1].</param>
    /// <param name="forAngle">Uniform in [0, 1).</param>
    public static double Normal(double forRadius, double forAngle) =>
        Radius(forRadius) * Math.Cos(Math.Tau * forAngle);
}
