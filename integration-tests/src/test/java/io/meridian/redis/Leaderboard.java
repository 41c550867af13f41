// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import redis.clients.jedis.resps.Tuple;

/** A reference model of a sorted set of players, ordered by score and then by name. */
final class Leaderboard {
    private static final int PLAYER_BITS = 20;
    /** Gives all names the same number of digits. */
    private static final int FIRST_NUMBER = 1 << 24;

    private final int[] scores;
    // The score in the high bits and the player in the low bits, in ascending order.
    private final long[] sorted;
    private final int[] ranks;

    /** @param players 1,048,576 at most */
    Leaderboard(int players) {
        scores = new int[players];
        sorted = new long[players];
        ranks = new int[players];
    }

    int players() {
        return scores.length;
    }

    /** Returns a name that sorts in the same order as the player number. */
    static String name(int player) {
        return "player:" + (FIRST_NUMBER + player);
    }

    /** Returns the new score. */
    double add(int player, int points) {
        scores[player] += points;
        return scores[player];
    }

    /** Computes the ranking. Must be called before the queries below. */
    void rank() {
        Arrays.setAll(sorted, player -> ((long) scores[player] << PLAYER_BITS) | player);
        Arrays.sort(sorted);
        for (int i = 0; i < sorted.length; i++) {
            ranks[playerAt(i)] = sorted.length - 1 - i;
        }
    }

    private int playerAt(int position) {
        return (int) sorted[position] & ((1 << PLAYER_BITS) - 1);
    }

    /** Returns the number of players ranked above this one. */
    int rankOf(int player) {
        return ranks[player];
    }

    /** Returns the players from rank {@code from} (inclusive) to {@code to} (exclusive), best first. */
    List<Tuple> best(int from, int to) {
        return IntStream.range(from, Math.min(to, sorted.length))
                .mapToObj(rank -> tuple(sorted.length - 1 - rank))
                .toList();
    }

    /** Returns the players whose score is in the inclusive range, lowest first. */
    List<Tuple> between(int min, int max) {
        return IntStream.range(firstWith(min), firstWith(max + 1))
                .mapToObj(this::tuple)
                .toList();
    }

    private int firstWith(int score) {
        int position = Arrays.binarySearch(sorted, (long) score << PLAYER_BITS);
        return position < 0 ? -position - 1 : position;
    }

    private Tuple tuple(int position) {
        int player = playerAt(position);
        return new Tuple(name(player), (double) scores[player]);
    }
}
