namespace OrleansMl.Core.Privacy;

/// <summary>Composes one device's privacy loss over noisy rounds. Immutable, so a hypothetical extra round can simply be discarded.</summary>
public interface IPrivacyAccountant
{
    /// <summary>Returns an accountant that includes additional rounds.</summary>
    /// <param name="noise">The noise's standard deviation divided by the largest contribution. 0 gives no privacy.</param>
    /// <param name="rate">Each device's Poisson sampling probability, above 0. Use 1 if devices are not sampled independently.</param>
    /// <param name="steps">The number of rounds, 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">A number is outside its range.</exception>
    IPrivacyAccountant Add(double noise, double rate, long steps);

    /// <summary>Returns the ε at which all rounds together are (ε, δ)-differentially private with respect to adding or removing a device. Infinite without noise.</summary>
    /// <param name="delta">Above 0, below 1.</param>
    double Epsilon(double delta);
}
