using System.Security.Cryptography;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Tests.Model.Encryption;

public sealed class CipherTests
{
    /// <summary>Appendix A.1 of RFC 5297.</summary>
    [Fact]
    public void AES_SIV_gives_the_published_result()
    {
        using AesSiv siv = new(Hex("fffefdfcfbfaf9f8f7f6f5f4f3f2f1f0f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff"));
        byte[] plaintext = Hex("112233445566778899aabbccddee");
        byte[] encrypted = Encrypt(siv, Hex("101112131415161718191a1b1c1d1e1f2021222324252627"), plaintext);
        Assert.Equal(
            "85632d07c6e8f37f950acd320a2ecc9340c02b9690c4dc04daef7f6afe5c", Convert.ToHexStringLower(encrypted));
    }

    /// <summary>Appendix A.2 of RFC 5297, which covers a plaintext of several blocks. It has three associated strings,
    /// so the test starts from the state of S2V that the RFC lists after them.</summary>
    [Fact]
    public void AES_SIV_gives_the_published_result_for_a_longer_plaintext()
    {
        using AesSiv siv = new(Hex("7f7e7d7c7b7a79787776757473727170404142434445464748494a4b4c4d4e4f"));
        byte[] encrypted = new byte[AesSiv.IvBytes + 47];
        siv.Encrypt(
            System.Runtime.Intrinsics.Vector128.Create(Hex("16592c17729a5a725567636168b48376")),
            "this is some plaintext to encrypt using SIV-AES"u8, encrypted);
        Assert.Equal(
            "7bdb6e3b432667eb06f4d14bff2fbd0fcb900f2fddbe404326601965c889bf17dba77ceb094fa663b7a3f748ba8af829ea64ad544a"
            + "272e9c485b62a3fd5c0d",
            Convert.ToHexStringLower(encrypted));
    }

    [Fact]
    public void Encrypted_keys_decrypt_and_are_ordered_like_their_plaintexts()
    {
        Random random = new(1);
        using AesSiv siv = new(random.GetItems<byte>([1, 2, 3], 64));
        for (int round = 0; round < 5000; round++)
        {
            byte[] common = random.GetItems<byte>([0, 128, 255], random.Next(round % 10 == 0 ? 700 : 70));
            byte[] Key() => [.. common, .. random.GetItems<byte>([0, 127, 128, 255], random.Next(3))];
            (byte[] left, byte[] right) = (Key(), Key());
            (byte[] one, byte[] other, byte[] decrypted) =
                (Encrypt(siv, [1], left), Encrypt(siv, [1], right), [.. left]);
            Array.Clear(decrypted);
            siv.DecryptUnverified(one, decrypted);
            Assert.Equal(left, decrypted);
            Assert.Equal(Math.Sign(left.AsSpan().SequenceCompareTo(right)), Math.Sign(siv.Compare(one, other)));
        }
    }

    [Fact]
    public void HazardR42_An_input_that_is_too_short_comes_first_and_throws_nothing()
    {
        using AesSiv siv = new(new byte[64]);
        byte[] empty = Encrypt(siv, [1], []);
        Assert.True(siv.Compare([255], empty) < 0 && siv.Compare(empty, []) > 0 && siv.Compare([1], [2]) < 0);
    }

    /// <summary>Test case 15 of McGrew and Viega, The Galois/Counter Mode of Operation.</summary>
    [Fact]
    public void AES_GCM_decrypts_the_published_result()
    {
        GcmCipher cipher = new(Hex("feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308"));
        byte[] encrypted = Hex("cafebabefacedbaddecaf888"
            + "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa"
            + "8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662898015ad" + "b094dac5d93471bdec1a502270e3cc6c");
        Assert.StartsWith("d9313225f88406e5a55909c5aff5269a", Convert.ToHexStringLower(cipher.Decrypt(encrypted, [])!));
        Assert.Null(cipher.Decrypt(encrypted, [1]));
        Assert.Null(cipher.Decrypt(encrypted.AsSpan(0, 27), []));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 5)]
    [InlineData(1, 0)]
    [InlineData(33, 17)]
    [InlineData(400_001, 3000)]
    public void Both_ways_to_call_AES_GCM_agree_and_reject_every_changed_part(int length, int associatedLength)
    {
        byte[] key = GcmCipher.NewKey();
        GcmContext[] contexts = [GcmContext.Create(key), GcmContext.CreatePortable(key)];
        foreach ((int writer, int reader) in ((int, int)[])[(0, 1), (1, 0), (0, 0), (0, 1)])
        {
            byte[] plaintext = RandomNumberGenerator.GetBytes(length), decrypted = new byte[length];
            byte[] associated = RandomNumberGenerator.GetBytes(associatedLength);
            byte[] encrypted = RandomNumberGenerator.GetBytes(length + GcmCipher.OverheadBytes);
            contexts[writer].Encrypt(plaintext, associated, encrypted);
            foreach (int at in (int[])[0, GcmCipher.NonceBytes, encrypted.Length - 1])
            {
                encrypted[at] ^= 1;
                Assert.False(contexts[reader].TryDecrypt(encrypted, associated, decrypted));
                Assert.False(decrypted.AsSpan().ContainsAnyExcept((byte)0));
                encrypted[at] ^= 1;
            }

            Assert.False(contexts[reader].TryDecrypt(encrypted, [.. associated, 0], decrypted));
            Assert.True(contexts[reader].TryDecrypt(encrypted, associated, decrypted));
            Assert.Equal(plaintext, decrypted);
        }
    }

    [Fact]
    public void HazardR20_No_nonce_repeats_between_threads_or_openings_of_one_key()
    {
        byte[] key = GcmCipher.NewKey();
        GcmCipher[] openings = [new(key), new(key)];
        string[][] nonces = new string[8][];
        Thread[] threads = [.. Enumerable.Range(0, nonces.Length).Select(at => new Thread(() => nonces[at] =
            [.. Enumerable.Range(0, 2000).Select(_ => Convert.ToHexString(openings[at % 2].Encrypt([], []), 0, 12))]))];
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => thread.Join());
        Assert.Equal(16_000, nonces.SelectMany(static some => some).Distinct().Count());
    }

    [Fact]
    public void Either_master_key_unwraps_and_a_missing_one_is_named()
    {
        (byte[] old, byte[] next) = (RandomNumberGenerator.GetBytes(32), RandomNumberGenerator.GetBytes(32));
        byte[] wrapped = new MasterKeys([old, next]).Wrap([7]);
        Assert.Equal([7], new MasterKeys([next, old]).Unwrap(wrapped, "f"));
        Assert.Contains(
            $"f is encrypted with the master key {MasterKeys.Format(MasterKeys.IdOf(old))}",
            Assert.Throws<MasterKeyException>(() => new MasterKeys([next]).Unwrap(wrapped, "f")).Message);
        wrapped[^1] ^= 1;
        Assert.Contains(
            "damaged", Assert.Throws<MasterKeyException>(() => new MasterKeys([old]).Unwrap(wrapped, "f")).Message);
    }

    private static byte[] Hex(string text) => Convert.FromHexString(text);

    private static byte[] Encrypt(AesSiv siv, byte[] associated, byte[] plaintext)
    {
        byte[] encrypted = new byte[AesSiv.IvBytes + plaintext.Length];
        siv.Encrypt(siv.Associate(associated), plaintext, encrypted);
        return encrypted;
    }
}
